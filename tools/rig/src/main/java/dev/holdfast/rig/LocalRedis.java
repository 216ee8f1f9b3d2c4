package dev.holdfast.rig;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A Redis server on a free port of 127.0.0.1, which keeps nothing on disk unless it is told to. */
public class LocalRedis implements AutoCloseable {

    private static final int ATTEMPTS = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final List<String> SETTINGS =
            List.of("--save", "", "--appendonly", "no", "--repl-diskless-sync-delay", "0");

    private final URI uri;
    private final @Nullable Machine machine;

    /** @param machine in which the server runs, or null if others have started it */
    protected LocalRedis(URI uri, @Nullable Machine machine) {
        this.uri = uri;
        this.machine = machine;
    }

    /**
     * Starts the server that {@linkplain FoundServer is found}, as a process or in a container, and returns when it replies.
     *
     * @param settings command line arguments such as {@code "--maxmemory-policy", "allkeys-lru"}
     */
    public static LocalRedis start(String... settings) {
        FoundServer found = FoundServer.redis();
        if (!found.isEngine()) return startProcess(settings);
        Machine machine = new DockerServer(found.path());
        return new LocalRedis(launched(machine, List.of(settings)), machine);
    }

    /** As {@link #start(String...)}, never in a container: for servers that connect to each other. */
    public static LocalRedis startProcess(String... settings) {
        Machine machine = process();
        return new LocalRedis(launched(machine, List.of(settings)), machine);
    }

    /** As {@link #startProcess(String...)}, with this clock. */
    public static LocalRedis start(ServerClock clock, String... settings) {
        Machine machine = clock.machine();
        return new LocalRedis(launched(machine, List.of(settings)), machine);
    }

    /**
     * Starts a Sentinel as a process.
     *
     * @param settings lines of its configuration file, without the port
     */
    public static LocalRedis startSentinel(String... settings) {
        Machine machine = process();
        return new LocalRedis(launchedSentinel(machine, List.of(settings)), machine);
    }

    private static Machine process() {
        return new ServerProcess(FoundServer.redisProgram().path());
    }

    /** Starts a server in this machine, and returns its address when it replies. */
    protected static URI launched(Machine machine, List<String> settings) {
        List<String> all = new ArrayList<>(SETTINGS);
        all.addAll(settings);
        return launched(machine, port -> machine.run(port, all));
    }

    /** Starts a Sentinel in this machine, and returns its address when it replies. */
    protected static URI launchedSentinel(Machine machine, List<String> settings) {
        return launched(machine, port -> machine.runSentinel(port, settings));
    }

    private static URI launched(Machine machine, IntConsumer start) {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            URI uri = URI.create("redis://127.0.0.1:" + Ports.free());
            start.accept(uri.getPort());
            if (replies(uri, machine)) return uri;
            // Somebody may have taken the port in between; try another.
        }
        throw Trouble.of("redis-server does not start: " + machine.lastWords());
    }

    /** Waits until the server replies; false if it has ended. */
    private static boolean replies(URI uri, Machine machine) {
        long begun = System.nanoTime();
        while (System.nanoTime() - begun < PATIENCE.toNanos()) {
            boolean reply = hasReplied(uri);
            if (!machine.isAlive()) return false;
            if (reply) return true;
            Await.pause("redis-server to reply");
        }
        machine.close();
        throw Trouble.of("redis-server does not reply within " + PATIENCE.toSeconds() + " s: " + machine.lastWords());
    }

    private static boolean hasReplied(URI uri) {
        try (RedisClient client = new RedisClient(uri)) {
            String reply = client.command("PING");
            return reply.equals("PONG") || reply.startsWith("-NOAUTH");
        } catch (UncheckedIOException notYet) {
            return false;
        }
    }

    /** The address: {@code redis://host:port}. */
    public String uri() {
        return uri.toString();
    }

    /** The host of the address. */
    public String host() {
        return uri.getHost();
    }

    /** The port of the address. */
    public int port() {
        return uri.getPort();
    }

    /** The address for a proxy. */
    public InetSocketAddress address() {
        return new InetSocketAddress(host(), port());
    }

    /** Sends one command on a new connection and returns the reply as text, see {@link RedisClient}. */
    public String command(String... words) {
        try (RedisClient client = new RedisClient(uri)) {
            return client.command(words);
        }
    }

    /** Whether the process is running, even if it is frozen. */
    public boolean isAlive() {
        return own().isAlive();
    }

    /** Freezes the server: connections stay open and get no replies. */
    public void freeze() {
        own().freeze();
    }

    /** Resumes a frozen server. */
    public void thaw() {
        own().thaw();
    }

    /** Kills the server with SIGKILL. */
    public void kill() {
        own().kill();
    }

    /** Restarts the server on the same port, without the data that it was not told to write to disk. It has no {@link HeadStart} then. */
    public void restart() {
        Machine restarted = own();
        if (restarted.isAlive()) restarted.kill();
        restarted.restart();
        if (!replies(uri, restarted)) throw Trouble.of("redis-server does not restart: " + restarted.lastWords());
    }

    /**
     * The machine of the server.
     *
     * @throws RuntimeException if it was not started here
     */
    protected Machine own() {
        if (machine == null) throw new IllegalStateException("the server at " + uri + " was not started here");
        return machine;
    }

    @Override
    public void close() {
        if (machine != null) machine.close();
    }
}
