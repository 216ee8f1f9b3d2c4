package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.Sentinels;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What clients that hold and await nothing cost real servers, and what happens when they wake up. */
@Timeout(300)
@Tag("long")
class IdleClientsTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) each.close();
    }

    private Holdfast connect(String uri) {
        return open(Holdfast.builder(uri).patience(MINUTE).connect());
    }

    private Sentinels<RedisServer> sentinels() {
        Sentinels<RedisServer> group = open(new Sentinels<>("main"));
        group.form(RedisServer::start, RedisServer::startSentinel, Duration.ofSeconds(3));
        return group;
    }

    /** The lines of CLIENT LIST, without Sentinels, replication and the connection that asks. */
    private static List<String> connections(RedisServer server) {
        return server.command("CLIENT", "LIST")
                .lines()
                .filter(line -> !line.matches(".*(name=sentinel-|flags=[MS] |cmd=client).*") && !line.isBlank())
                .toList();
    }

    /** Waits until no connection has been used for 4 s, which is longer than any interval of an active client but one. */
    private static void awaitSilence(List<RedisServer> servers) {
        Awaitility.await()
                .atMost(MINUTE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(servers.stream().flatMap(server -> connections(server).stream()))
                        .isNotEmpty()
                        .noneMatch(line -> line.matches(".* idle=[0-3] .*")));
    }

    /** One test for all topologies, so that they wait together. */
    @Test
    void idleClientsAreSilentAndWorkWhenTheyWakeUp() throws Exception {
        RedisServer single = open(RedisServer.start("--maxmemory-policy", "volatile-lru"));
        RedisServer counting = open(RedisServer.start());
        ClusterServers cluster = open(ClusterServers.start(3, 0));
        Sentinels<RedisServer> group = sentinels();
        List<String> uris = List.of(single.uri(), cluster.uri(), group.uri());
        List<Holdfast> used = uris.stream().map(this::connect).toList();
        List<Holdfast> unused = uris.stream().map(this::connect).toList();
        for (Holdfast each : used) {
            each.lock("a").acquire().close();
            each.latch("a", 1).countDown("only");
        }
        connect(counting.uri()).counter("a").increment();
        RedisServer issuing = open(RedisServer.start());
        connect(issuing.uri()).ids("a").next();
        issuing.command("CONFIG", "RESETSTAT");

        List<RedisServer> servers = new ArrayList<>(List.of(single, counting));
        Stream.of(cluster.servers(), group.servers(), group.sentinels()).forEach(servers::addAll);
        awaitSilence(servers);
        // A client that has taken no lock yet stays subscribed, so its first lock needs no new connection.
        assertThat(connections(counting)).hasSize(2);

        // A client with a block of ids is not idle: a clone of its process has to notice that it is one.
        Awaitility.await()
                .atMost(MINUTE)
                .untilAsserted(() -> assertThat(issuing.command("INFO", "commandstats"))
                        .containsPattern("cmdstat_ping:calls=([4-9]|\\d\\d)"));

        for (int i = 0; i < uris.size(); i++) {
            LockLease held = used.get(i).lock("a").acquire();
            CompletableFuture<LockLease> next =
                    unused.get(i).lock("a").acquireAsync().toCompletableFuture();
            held.close();
            assertThat(next.get(1, TimeUnit.MINUTES).fencingToken()).isGreaterThan(held.fencingToken());
            next.join().close();
        }

        // Only the watch for evictions can find this loss: no renewal is due for an hour.
        LockLease lease = unused.get(0)
                .lock("b", LeaseOptions.defaults().withDuration(Duration.ofHours(3)))
                .acquire();
        single.config("maxmemory", "1");
        single.config("maxmemory", "0");
        assertThat(lease.whenLost().toCompletableFuture().get(1, TimeUnit.MINUTES))
                .isEqualTo(LossCause.REFUSED);
    }

    @Test
    @Tag("topology")
    void idleClientsKeepTheirConnectionsThroughAStall() throws Exception {
        RedisServer server = open(RedisServer.start());
        for (int i = 0; i < 20; i++) connect(server.uri()).lock("a").acquire().close();
        awaitSilence(List.of(server));
        List<String> before = ids(server);
        server.freeze();
        Thread.sleep(6000);
        server.thaw();
        Thread.sleep(3000);
        assertThat(ids(server)).hasSize(40).containsExactlyInAnyOrderElementsOf(before);
    }

    private static List<String> ids(RedisServer server) {
        return connections(server).stream().map(line -> line.split(" ", 2)[0]).toList();
    }

    @Test
    @Tag("topology")
    void anIdleClientWakesUpAtTheNewPrimary() throws Exception {
        Sentinels<RedisServer> group = sentinels();
        Holdfast idle = open(Holdfast.connect(group.uri()));
        idle.lock("a").acquire().close();
        awaitSilence(group.sentinels());
        RedisServer old = group.primary();
        group.freeze(old);
        RedisServer next = group.awaitFailoverFrom(old);
        try (LockLease lease = idle.lock("a").acquire()) {
            assertThat(lease.isHeld()).isTrue();
            assertThat(next.command("EXISTS", "holdfast:{a}:lock")).isEqualTo("1");
        }
    }

    @Test
    @Tag("topology")
    void anIdleQuorumIsSilent() throws Exception {
        List<RedisServer> members =
                Stream.generate(() -> open(RedisServer.start())).limit(3).toList();
        Duration lease = Duration.ofSeconds(2);
        HoldfastQuorum quorum = open(
                HoldfastQuorum.builder(members.stream().map(RedisServer::uri).toArray(String[]::new))
                        .longestLease(lease)
                        .patience(MINUTE)
                        .connect());
        quorum.lock("a", LeaseOptions.defaults().withDuration(lease)).acquire().close();
        awaitSilence(members);
    }
}
