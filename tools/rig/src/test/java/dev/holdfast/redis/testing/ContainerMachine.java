package dev.holdfast.redis.testing;

import com.github.dockerjava.api.DockerClient;
import dev.holdfast.rig.ClusterBus;
import dev.holdfast.rig.Machine;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * A container on the host's network, so that servers have the same addresses as processes, for clients and for each
 * other. Pausing a container replaces the signal that freezes a process.
 */
final class ContainerMachine implements Machine {

    private static final String SENTINEL_FILE = "/tmp/sentinel.conf";
    private static final String UNIX = "unix://";
    private static final String HOST = System.getenv().getOrDefault("DOCKER_HOST", UNIX + "/var/run/docker.sock");

    private final String image;
    private @Nullable GenericContainer<?> container;
    private volatile boolean frozen;

    ContainerMachine(String image) {
        this.image = image;
        // A failure: tests that are skipped would make the build green.
        if (!hasEngine()) throw new IllegalStateException("no Docker for " + image + ": nobody listens at " + HOST);
    }

    /** Checked here, because Testcontainers takes minutes to find out. */
    static boolean hasEngine() {
        if (!HOST.startsWith(UNIX)) return true;
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(HOST.substring(UNIX.length())))) {
            return channel.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void run(int port, List<String> settings) {
        List<String> line = new ArrayList<>(List.of("--port", Integer.toString(port), "--bind", "127.0.0.1"));
        line.addAll(settings);
        start(new GenericContainer<>(DockerImageName.parse(image)), line);
    }

    @Override
    @SuppressWarnings("resource") // closed by close()
    public void runSentinel(int port, List<String> settings) {
        List<String> lines = new ArrayList<>(List.of("port " + port, "bind 127.0.0.1"));
        lines.addAll(settings);
        Transferable file = Transferable.of(String.join("\n", lines), 0666);
        start(
                new GenericContainer<>(DockerImageName.parse(image)).withCopyToContainer(file, SENTINEL_FILE),
                List.of(SENTINEL_FILE, "--sentinel"));
    }

    @SuppressWarnings("resource") // closed by close()
    private void start(GenericContainer<?> created, List<String> line) {
        if (container == null) Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        else container.stop();
        container = created.withNetworkMode("host")
                .withCreateContainerCmdModifier(create -> create.withEntrypoint("sh", "-c", entrypoint(line), "server"))
                .withCommand(line.toArray(String[]::new))
                // The caller waits until the server replies.
                .waitingFor(new NoWait());
        container.start();
    }

    /** A shell script that starts the server with its arguments, whatever the image calls the executable. */
    static String entrypoint(List<String> line) {
        String find = "server=$(command -v valkey-server || command -v redis-server); ";
        String openBus = "\"$server\" --version | grep -Eq '" + ClusterBus.PROTECTED_VERSIONS + "' && set -- \"$@\" "
                + String.join(" ", ClusterBus.UNPROTECTED) + "; ";
        return find + (ClusterBus.isUsed(line) ? openBus : "") + "exec \"$server\" \"$@\"";
    }

    @Override
    public boolean isAlive() {
        return own().isRunning();
    }

    @Override
    public void freeze() {
        if (frozen) return;
        docker().pauseContainerCmd(id()).exec();
        frozen = true;
    }

    @Override
    public void thaw() {
        if (!frozen) return;
        docker().unpauseContainerCmd(id()).exec();
        frozen = false;
    }

    @Override
    public void kill() {
        docker().killContainerCmd(id()).exec();
        Awaitility.await("the container to end").atMost(20, TimeUnit.SECONDS).until(() -> !isAlive());
    }

    @Override
    public void restart() {
        docker().startContainerCmd(id()).exec();
    }

    @Override
    public String lastWords() {
        return own().getLogs().lines().reduce("it says nothing", (earlier, later) -> later);
    }

    @Override
    public void close() {
        if (container == null) return;
        thaw();
        container.stop();
    }

    private DockerClient docker() {
        return own().getDockerClient();
    }

    private String id() {
        return own().getContainerId();
    }

    private GenericContainer<?> own() {
        if (container == null) throw new IllegalStateException("not started");
        return container;
    }

    private static final class NoWait extends AbstractWaitStrategy {

        @Override
        protected void waitUntilReady() {}
    }
}
