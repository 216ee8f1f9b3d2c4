package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One call of the command as a process of its own, with what it prints. */
final class Invocation implements AutoCloseable {

    private final Process process;
    private final Path output;

    private Invocation(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    static Invocation start(RedisServer server, Path directory, String... arguments) {
        return start(server, directory, line(directory, arguments));
    }

    /** In a terminal of its own, where it can be {@linkplain #type typed} to. */
    static Invocation inTerminal(RedisServer server, Path directory, String... arguments) {
        String quoted = line(directory, arguments).stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        return start(server, directory, List.of("script", "-qefc", "exec " + quoted, "/dev/null"));
    }

    private static List<String> line(Path directory, String... arguments) {
        List<String> line = new ArrayList<>(List.of(launcher(directory).toString()));
        line.addAll(List.of(arguments));
        return line;
    }

    /** Any command line, which may name the {@linkplain #launcher launcher}. */
    static Invocation start(RedisServer server, Path directory, List<String> line) {
        try {
            Path output = Files.createTempFile(directory, "output", ".txt");
            ProcessBuilder builder =
                    new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
            builder.environment().put("HOLDFAST_URI", server.uri());
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.directory(directory.toFile());
            return new Invocation(builder.start(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The launcher of users, beside a jar that refers to the classes under test. */
    static Path launcher(Path directory) {
        Path launcher = directory.resolve("installed/holdfast");
        if (Files.exists(launcher)) return launcher;
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry).toUri().toString())
                        .collect(Collectors.joining(" ")));
        try {
            Files.createDirectories(launcher.getParent());
            new JarOutputStream(Files.newOutputStream(launcher.resolveSibling("holdfast.jar")), manifest).close();
            return Files.copy(Path.of("holdfast"), launcher, StandardCopyOption.COPY_ATTRIBUTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Everything that was printed so far, to both streams. */
    String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int exitCode() {
        return process.onExit().orTimeout(60, TimeUnit.SECONDS).join().exitValue();
    }

    /** The processes that it has started. */
    Stream<ProcessHandle> children() {
        return process.children();
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends TERM. */
    void terminate() {
        process.destroy();
    }

    /** Sends a signal that Java has no method for. */
    void signal(String name) throws IOException, InterruptedException {
        signal(name, process.pid());
    }

    /** A negative pid names a process group. Uses the shell's own {@code kill}, because slim images lack the program. */
    static void signal(String name, long... pids) throws IOException, InterruptedException {
        StringBuilder command = new StringBuilder("kill -s " + name + " --");
        for (long pid : pids) command.append(' ').append(pid);
        assertThat(new ProcessBuilder("sh", "-c", command.toString()).start().waitFor())
                .isZero();
    }

    /** Presses keys. */
    void type(String keys) throws IOException {
        process.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Lets the JDK's own tool attach to the process, and returns the names and stacks of its threads. */
    String attachDebugger() throws IOException {
        return new String(
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "jcmd")
                                        .toString(),
                                Long.toString(process.pid()),
                                "Thread.print")
                        .start()
                        .getInputStream()
                        .readAllBytes(),
                StandardCharsets.UTF_8);
    }

    void kill() {
        process.destroyForcibly();
    }

    @Override
    public void close() {
        // TERM, so that the commands within end as well.
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroy();
        process.onExit().completeOnTimeout(process, 20, TimeUnit.SECONDS).join();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
