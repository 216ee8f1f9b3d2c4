package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.counter.Counters;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks and counters share the outage of a server, and of that server only. Each test runs all client libraries at once. */
@Tag("long")
@Timeout(180)
class RedisLongOutageTest {

    private static final Duration GENEROUS = Duration.ofSeconds(60);

    private record Client(
            ClientLibrary.Application application, RedisTransport transport, Locks locks, Counters counters) {}

    private final List<Client> clients = new ArrayList<>();

    private AutoCloseable servers = () -> {};

    private void connect(Function<ClientLibrary, ClientLibrary.Application> open) {
        for (ClientLibrary library : ClientLibrary.values()) {
            ClientLibrary.Application application = open.apply(library);
            RedisTransport transport = application.transport(ClientLibrary.COMMAND_TIMEOUT);
            clients.add(new Client(
                    application,
                    transport,
                    Locks.on(RedisLeaseStore.over(transport)),
                    Counters.on(RedisCounterStore.over(transport))));
        }
    }

    @AfterEach
    void close() throws Exception {
        for (Client client : clients) {
            client.counters.close();
            client.locks.close();
            client.transport.close();
            client.application.close();
        }
        servers.close();
    }

    /** The second call covers a first failure that came late. */
    private void failLocksForARetryTimeout(String name, Runnable meanwhile) {
        for (int round = 0; round < 2; round++) {
            var calls = clients.stream()
                    .map(client -> client.locks.lock(name).tryAcquireAsync().toCompletableFuture())
                    .toList();
            await().atMost(GENEROUS).until(() -> {
                meanwhile.run();
                return calls.stream().allMatch(CompletableFuture::isCompletedExceptionally);
            });
        }
    }

    private void assertCallsFailFast(String name) {
        for (Client client : clients) {
            assertThatThrownBy(client.counters.counter(name)::get).hasMessageContaining(Failures.NOT_RETRIED);
            assertThatThrownBy(RateLimiter.on(client.counters, name, RateLimit.perSecond(1))::tryAcquire)
                    .hasMessageContaining(Failures.NOT_RETRIED);
            assertThatThrownBy(client.locks.plainLock(name)::isHeld).hasMessageContaining(Failures.NOT_RETRIED);
        }
    }

    private void awaitRecovery(String name) {
        for (Client client : clients)
            await().atMost(GENEROUS)
                    .ignoreExceptionsInstanceOf(HoldfastException.class)
                    .until(() -> client.counters.counter(name).get() == 0);
    }

    private void assertCallsRideOutABlip(RedisServer server, String name) {
        server.command("CONFIG", "RESETSTAT");
        server.config("min-replicas-to-write", "1");
        var calls = clients.stream()
                .map(client -> client.counters.counter(name).incrementAsync())
                .toList();
        await().atMost(GENEROUS)
                .until(() -> server.command("INFO", "errorstats").matches("(?s).*count=\\d\\d.*"));
        server.config("min-replicas-to-write", "0");
        assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(GENEROUS));
    }

    @Test
    void aServerThatIsDown() {
        RedisServer server = RedisServer.start();
        servers = server;
        connect(library -> library.open(server.uri()));
        server.kill();
        failLocksForARetryTimeout("order", () -> {});
        assertCallsFailFast("order");
        server.restart();
        awaitRecovery("order");
        assertCallsRideOutABlip(server, "order");
    }

    @Test
    void aServerThatHangs() {
        RedisServer server = RedisServer.start();
        servers = server;
        connect(library -> library.open(server.uri()));
        server.freeze();
        failLocksForARetryTimeout("order", () -> {});
        assertCallsFailFast("order");
        server.thaw();
        awaitRecovery("order");
        assertCallsRideOutABlip(server, "order");
    }

    @Test
    void aClusterThatIsDownButAnswersTopologyQueries() {
        ClusterServers cluster = ClusterServers.start(3, 0, "--cluster-require-full-coverage", "yes");
        servers = cluster;
        connect(library -> library.openCluster(cluster.uri()));
        RedisServer alive = cluster.primaryOf("order");
        RedisServer dead = IntStream.range(0, 100)
                .mapToObj(i -> cluster.primaryOf("other" + i))
                .filter(server -> !server.equals(alive))
                .findFirst()
                .orElseThrow();
        cluster.kill(dead);
        await().atMost(GENEROUS).until(() -> alive.command("CLUSTER", "INFO").contains("cluster_state:fail"));
        failLocksForARetryTimeout("order", () -> {});
        assertCallsFailFast("order");
        alive.config("cluster-require-full-coverage", "no");
        awaitRecovery("order");
        assertCallsRideOutABlip(alive, "order");
    }

    @Test
    void oneDeadShard() {
        ClusterServers cluster = ClusterServers.start(3, 0, "--cluster-require-full-coverage", "no");
        servers = cluster;
        connect(library -> library.openCluster(cluster.uri()));
        RedisServer dead = cluster.primaryOf("order");
        String other = IntStream.range(0, 100)
                .mapToObj(i -> "other" + i)
                .filter(name -> !cluster.primaryOf(name).equals(dead))
                .findFirst()
                .orElseThrow();
        RedisServer healthy = cluster.primaryOf(other);
        cluster.kill(dead);
        failLocksForARetryTimeout(
                "order",
                () -> clients.forEach(client -> client.counters.counter(other).increment()));
        assertCallsFailFast("order");
        assertCallsRideOutABlip(healthy, other);
        assertCallsFailFast("order");
    }

    @Test
    void readsDoNotEndTheOutageOfAServerThatRefusesWrites() {
        RedisServer server = RedisServer.start();
        servers = server;
        connect(library -> library.open(server.uri()));
        assertOnlyAWriteEndsTheOutage(server);
    }

    @Test
    void readsDoNotEndTheOutageOfAShardThatRefusesWrites() {
        ClusterServers cluster = ClusterServers.start(3, 0);
        servers = cluster;
        connect(library -> library.openCluster(cluster.uri()));
        assertOnlyAWriteEndsTheOutage(cluster.primaryOf("order"));
    }

    private void assertOnlyAWriteEndsTheOutage(RedisServer server) {
        server.config("min-replicas-to-write", "1");
        failLocksForARetryTimeout("order", () -> {});
        for (Client client : clients) {
            assertThat(client.counters.counter("order").get()).isZero();
            assertThatThrownBy(client.counters.counter("order")::increment).hasMessageContaining(Failures.NOT_RETRIED);
        }
        server.config("min-replicas-to-write", "0");
        for (Client client : clients)
            assertThat(client.counters.counter("order").increment()).isPositive();
        assertCallsRideOutABlip(server, "order");
    }
}
