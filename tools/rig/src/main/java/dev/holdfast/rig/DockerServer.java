package dev.holdfast.rig;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A server in a container, for whoever has Docker or Podman and no {@code redis-server}. */
final class DockerServer implements Machine {

    /** Waits for the end of its input, which comes however this JVM ends, and then ends the container. */
    private static final String WATCH = "read -r never; \"$0\" kill \"$1\"";

    private final Path docker;
    private final String name = "holdfast-" + UUID.randomUUID();
    private final File log = ScratchFolder.create("docker").resolve("output").toFile();
    private List<String> line = List.of();
    private @Nullable Process process;

    /** @param docker the command */
    DockerServer(Path docker) {
        this.docker = docker;
    }

    private static boolean succeeds(List<String> command) {
        try {
            Process asked = new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (asked.waitFor(20, TimeUnit.SECONDS)) return asked.exitValue() == 0;
            asked.destroyForcibly();
            return false;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void run(int port, List<String> settings) {
        String published = "127.0.0.1:" + port + ':' + port;
        List<String> all = new ArrayList<>(List.of(docker.toString(), "run", "--rm", "--name", name, "-p", published));
        // Only the published port leads into the container.
        all.addAll(List.of(
                FoundServer.REDIS_IMAGE, "redis-server", "--port", Integer.toString(port), "--protected-mode", "no"));
        all.addAll(settings);
        line = all;
        restart();
    }

    @Override
    public void runSentinel(int port, List<String> settings) {
        throw new UnsupportedOperationException("a Sentinel cannot reach other servers from its container");
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // nobody waits for the end of a watch
    public void restart() {
        try {
            process = new ProcessBuilder(line)
                    .redirectErrorStream(true)
                    .redirectOutput(log)
                    .start();
            Process watch = new ProcessBuilder("sh", "-c", WATCH, docker.toString(), name).start();
            process.onExit().thenRun(watch::destroyForcibly);
        } catch (IOException e) {
            throw Trouble.of("cannot start " + docker + ": " + e.getMessage(), e);
        }
    }

    @Override
    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    @Override
    public void freeze() {
        tell("pause");
    }

    @Override
    public void thaw() {
        tell("unpause");
    }

    @Override
    public void kill() {
        tell("kill");
        if (process != null) process.onExit().orTimeout(20, TimeUnit.SECONDS).join();
    }

    private void tell(String what) {
        if (!succeeds(List.of(docker.toString(), what, name)))
            throw Trouble.of("docker does not " + what + ' ' + name, null);
    }

    @Override
    public String lastWords() {
        try {
            List<String> lines = Files.readAllLines(log.toPath());
            return lines.isEmpty() ? "it says nothing" : lines.get(lines.size() - 1);
        } catch (IOException e) {
            return "it says nothing";
        }
    }

    @Override
    public void close() {
        if (isAlive()) kill();
    }
}
