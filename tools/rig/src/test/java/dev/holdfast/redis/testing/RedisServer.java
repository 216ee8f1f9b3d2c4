package dev.holdfast.redis.testing;

import dev.holdfast.rig.FoundServer;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.Machine;
import dev.holdfast.rig.ServerProcess;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * A real Redis server for tests, on 127.0.0.1 and a free port, without persistence.
 *
 * <p>The server is chosen in this order: {@code -Dholdfast.redis.uri}, if set (the tests delete its data, and tests
 * that stop, kill or configure a server are skipped); {@code -Dholdfast.redis.server}, which is {@code image:NAME}
 * for a container or {@code program:PATH} for a binary; the one that {@linkplain FoundServer is found}.
 * The choice and its reason are printed once.
 */
public final class RedisServer extends LocalRedis {

    static final String IMAGE = "image:";
    static final String PROGRAM = "program:";

    private static final String RESTRICTED = "app";

    private static final ReentrantLock ONCE = new ReentrantLock();
    private static final Map<String, RedisServer> SHARED = new HashMap<>();
    private static final Set<String> ANNOUNCED = ConcurrentHashMap.newKeySet();

    private RedisServer(URI uri, @Nullable Machine machine) {
        super(uri, machine);
    }

    /** The server that most tests share, without data. It ends with the JVM. */
    public static RedisServer shared() {
        ONCE.lock();
        try {
            RedisServer server = SHARED.get(choice());
            if (server == null) {
                SHARED.put(choice(), server = given() != null ? at(given()) : launch(List.of()));
                SecurityPage.allow(server, RESTRICTED, RESTRICTED, SecurityPage.features());
            }
            server.command("FLUSHALL");
            return server;
        } finally {
            ONCE.unlock();
        }
    }

    /**
     * A new server for one test, which may be stopped, killed and configured.
     *
     * @param settings command line arguments such as {@code "--maxmemory-policy", "allkeys-lru"}
     */
    public static RedisServer start(String... settings) {
        if (given() != null) {
            throw new TestAbortedException("needs a server of its own, and holdfast.redis.uri names one to share");
        }
        return launch(List.of(settings));
    }

    /** A new server that allows DEBUG; before 7.0 every server does. */
    public static RedisServer startForDebugging() {
        return isOlderThanSeven() ? start() : start("--enable-debug-command", "yes");
    }

    /** A new server that is a replica of this one. */
    public RedisServer startReplica(String... settings) {
        List<String> all = new ArrayList<>(List.of("--replicaof", host(), Integer.toString(port())));
        all.addAll(List.of(settings));
        return start(all.toArray(String[]::new));
    }

    /**
     * A new Sentinel. All methods work for it except those for settings. It keeps its state when it is restarted.
     *
     * @param settings lines of its configuration file, without the port
     */
    public static RedisServer startSentinel(String... settings) {
        if (given() != null) {
            throw new TestAbortedException("needs servers of its own, and holdfast.redis.uri names one to share");
        }
        Machine machine = machine(choice(), List.of(settings));
        return new RedisServer(launchedSentinel(machine, List.of(settings)), machine);
    }

    private static @Nullable String given() {
        return System.getProperty("holdfast.redis.uri");
    }

    /** Whether the chosen server is Redis 6, which lacks some settings. */
    public static boolean isOlderThanSeven() {
        String choice = choice();
        return choice.startsWith(PROGRAM)
                ? Binary.major(Path.of(choice.substring(PROGRAM.length()))) < 7
                : choice.startsWith(IMAGE + "redis:6.");
    }

    static String choice() {
        return given() != null ? "the one at holdfast.redis.uri" : System.getProperty("holdfast.redis.server", "usual");
    }

    private static RedisServer at(String uri) {
        System.out.println("redis for tests: the one at holdfast.redis.uri");
        return new RedisServer(URI.create(uri), null);
    }

    private static RedisServer launch(List<String> settings) {
        Machine machine = machine(choice(), settings);
        return new RedisServer(launched(machine, settings), machine);
    }

    private static Machine machine(String choice, List<String> settings) {
        if (choice.startsWith(IMAGE)) return new ContainerMachine(choice.substring(IMAGE.length()));
        if (choice.startsWith(PROGRAM)) return new ServerProcess(Path.of(choice.substring(PROGRAM.length())));
        if (!choice.equals("usual"))
            throw new IllegalArgumentException("holdfast.redis.server must be image:NAME or program:PATH");
        FoundServer found = FoundServer.redis();
        if (found.isEngine() && !fitsInContainer(settings)) found = FoundServer.redisProgram();
        if (ANNOUNCED.add(found.origin())) System.out.println(found.origin());
        return found.isEngine() ? new ContainerMachine(FoundServer.REDIS_IMAGE) : new ServerProcess(found.path());
    }

    /** A container shares the host's network only on Linux, and never its files. */
    private static boolean fitsInContainer(List<String> settings) {
        return System.getProperty("os.name").equals("Linux")
                && settings.stream().noneMatch(setting -> setting.contains("/"))
                && ContainerMachine.hasEngine();
    }

    /**
     * The URI of the {@linkplain #shared() shared} server for a user with exactly the permissions that {@code
     * docs/operate/security.md} documents. If a test is refused here, it uses a command or key that the page does not
     * permit yet: add it there, to the line of the feature.
     */
    public String restrictedUri() {
        return uri(RESTRICTED, RESTRICTED);
    }

    /** The same address for another user. */
    public String uri(String user, String password) {
        return "redis://" + user + ":" + password + "@" + host() + ":" + port();
    }

    /** Changes a setting with CONFIG SET. */
    public void config(String name, String value) {
        own();
        if (!command("CONFIG", "SET", name, value).equals("OK")) throw new IllegalStateException("CONFIG SET " + name);
    }

    @Override
    protected Machine own() {
        if (given() != null) throw new TestAbortedException("the server at holdfast.redis.uri is not ours");
        return super.own();
    }
}
