package dev.holdfast.redis.testing;

import static dev.holdfast.redis.testing.SentinelServers.NAME;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.rig.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.ReadMode;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;

/**
 * A primary, a replica and three Sentinels as in production: with TLS, announced host names and a password for the Sentinels. Their
 * certificate is valid for {@code localhost}, and for no IP address. Each also has a port without TLS, for the test's own commands.
 *
 * <p>Their logs stay in {@code target/named-sentinels}.
 */
public final class NamedSentinels implements AutoCloseable {

    private static final String PASSWORD = "watch";

    /** On some machines, {@code localhost} is {@code ::1}. */
    private static final List<String> BIND = List.of("127.0.0.1", "-::1");

    private final Authority authority;
    private final Path logs;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final List<RedisServer> sentinels = new ArrayList<>();
    private final List<String> sentinelAddresses = new ArrayList<>();
    private final RedisServer primary;
    private final RedisServer replica;

    /** @param replicaHost what the replica announces */
    public NamedSentinels(Authority authority, String replicaHost) throws IOException {
        Assumptions.assumeTrue(
                RedisServer.choice().equals("usual"), "needs a server with TLS and this machine's files");
        this.authority = authority;
        logs = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "named-sentinels").toAbsolutePath()), "run");
        try {
            int port = Ports.free();
            primary = server("primary", port);
            replica = server(
                    "replica",
                    Ports.free(),
                    "--replicaof",
                    "localhost",
                    "" + port,
                    "--replica-announce-ip",
                    replicaHost);
            until(() -> replica.command("INFO", "replication").contains("master_link_status:up"));
            for (int i = 1; i <= 3; i++) sentinel("sentinel" + i, port);
            for (RedisServer each : sentinels) until(() -> isReady(each));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    public RedisServer primary() {
        return primary;
    }

    public RedisServer replica() {
        return replica;
    }

    /** Kills the primary once the replica has all its writes, and waits for the promotion. */
    public void crash() {
        primary.command("SET", "replicated", "yes");
        until(() -> replica.command("GET", "replicated").equals("yes"));
        primary.kill();
        until(() -> replica.command("ROLE").startsWith("master"));
    }

    /** A transport that is closed with the servers. */
    @SuppressWarnings("deprecation") // Jedis: a socket factory, as many applications have it
    public RedisTransport connect(ClientLibrary library) {
        String uri = "rediss-sentinel://app:data@" + String.join(",", sentinelAddresses) + "/0?sentinelPassword="
                + PASSWORD + "#" + NAME;
        RedisTransport transport = switch (library) {
            case LETTUCE ->
                LettuceTransport.builder(uri)
                        .trustedCertificates(authority.certificates("ca"))
                        .connect();
            case JEDIS ->
                JedisTransport.connect(
                        uri,
                        DefaultJedisClientConfig.builder()
                                .sslSocketFactory(authority.context(true, false).getSocketFactory())
                                .build());
            case REDISSON -> RedissonTransport.of(redisson());
        };
        closers.push(transport::close);
        return transport;
    }

    /** An application's client, which is shut down with the servers. */
    @SuppressWarnings("deprecation") // Redisson 3 has these settings only for each kind of server
    public RedissonClient redisson() {
        Config config = SentinelServers.config(
                sentinelAddresses.stream().map(each -> "rediss://" + each).toList());
        config.useSentinelServers()
                .setSentinelPassword(PASSWORD)
                .setReadMode(ReadMode.MASTER)
                .setUsername("app")
                .setPassword("data")
                .setSslTrustManagerFactory(authority.trust());
        RedissonClient client = Redisson.create(config);
        closers.push(() -> ClientLibrary.end(client));
        return client;
    }

    @Override
    public void close() {
        while (!closers.isEmpty()) closers.pop().run();
    }

    private List<String> settings(String name, int port) {
        List<String> settings = new ArrayList<>(authority.settings(port));
        settings.addAll(List.of(
                "--tls-replication",
                "yes",
                "--logfile",
                logs.resolve(name + ".log").toString()));
        return settings;
    }

    private RedisServer server(String name, int port, String... more) {
        List<String> settings = settings(name, port);
        settings.add("--bind");
        settings.addAll(BIND);
        settings.addAll(List.of(more));
        RedisServer server = RedisServer.start(settings.toArray(String[]::new));
        closers.push(server::close);
        server.command("ACL", "SETUSER", "app", "on", ">data", "~*", "&*", "+@all");
        return server;
    }

    private void sentinel(String name, int primaryPort) {
        int port = Ports.free();
        List<String> settings = settings(name, port);
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < settings.size(); i += 2)
            lines.add(settings.get(i).substring(2) + " \"" + settings.get(i + 1) + "\"");
        lines.addAll(List.of(
                "bind " + String.join(" ", BIND),
                "requirepass " + PASSWORD,
                "sentinel resolve-hostnames yes",
                "sentinel announce-hostnames yes",
                "sentinel announce-ip localhost",
                "sentinel monitor " + NAME + " localhost " + primaryPort + " 2",
                "sentinel down-after-milliseconds " + NAME + " 2000",
                "sentinel failover-timeout " + NAME + " 3000"));
        RedisServer sentinel = RedisServer.startSentinel(lines.toArray(String[]::new));
        closers.push(sentinel::close);
        sentinels.add(sentinel);
        sentinelAddresses.add("localhost:" + port);
    }

    private static boolean isReady(RedisServer sentinel) {
        try (Jedis operator = new Jedis(sentinel.host(), sentinel.port(), 20_000)) {
            operator.auth(PASSWORD);
            return operator.info("sentinel").contains("slaves=1,sentinels=3")
                    && operator.sentinelReplicas(NAME).stream()
                            .allMatch(each -> "ok".equals(each.get("master-link-status")));
        }
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
    }
}
