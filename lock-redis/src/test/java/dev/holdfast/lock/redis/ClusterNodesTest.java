package dev.holdfast.lock.redis;

import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.inspect.Inspector;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.NamePage;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.RedisClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Features that involve several nodes of a real cluster: multi-locks, inspection, durability, and crashed waiters. */
@Tag("topology")
@Timeout(180)
class ClusterNodesTest {

    /** Prevents failovers, which a busy machine would cause. */
    private static final ClusterServers CLUSTER = ClusterServers.start(3, 3, "--cluster-replica-no-failover", "yes");

    private static final Duration BRIEF = Duration.ofMillis(300);

    private final List<Locks> clients = new ArrayList<>();

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    @AfterEach
    void close() {
        clients.forEach(Locks::close);
        CLUSTER.flush();
    }

    /** On a busy machine the first connection of a JVM may exceed the usual connect timeout. */
    private static RedisTransport transport() {
        try {
            return ClientLibrary.chosen().connect(CLUSTER.uri());
        } catch (BackendUnavailableException busy) {
            return ClientLibrary.chosen().connect(CLUSTER.uri());
        }
    }

    private Locks client() {
        Locks client = Locks.on(RedisLeaseStore.owning(transport()));
        clients.add(client);
        return client;
    }

    private static List<String> names(int count) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < count; i++) names.add("name" + i);
        return names;
    }

    /** The number of replicas that currently confirm writes to this name's node. */
    private static int confirming(String name) {
        String key = Keys.of(name, "confirmed");
        try (RedisClient primary =
                new RedisClient(URI.create(CLUSTER.primaryOf(key).uri()))) {
            assertThat(primary.command("SET", key, "1", "PX", "60000")).isEqualTo("OK");
            return Integer.parseInt(primary.command("WAIT", "1", "100"));
        }
    }

    @Test
    @DisplayName("several locks of several nodes are held together, all or none")
    void locksOfSeveralNodesAreAcquiredTogether() {
        Locks client = client();
        Set<RedisServer> used = new LinkedHashSet<>();
        for (String name : names(6)) used.add(CLUSTER.primaryOf(Keys.of(name, "lock")));
        assertThat(used).hasSize(3);
        MultiLease all = join(client.all(names(6)).acquireAsync());
        assertThat(all.isHeld()).isTrue();
        assertThat(join(client().all(names(6)).tryAcquireAsync())).isEmpty();
        all.release();
        assertThat(join(client().all(names(6)).tryAcquireAsync())).isPresent();
    }

    @Test
    void inspectionSeesAllNodes() {
        Locks client = client();
        for (String name : names(60)) join(client.lock(name).acquireAsync());
        RedisLeaseStore store = RedisLeaseStore.owning(transport());
        Set<String> found = new LinkedHashSet<>();
        String cursor = "";
        do {
            NamePage page = join(store.inspector().names(Kind.LOCK, "name", cursor));
            found.addAll(page.names());
            cursor = page.next();
        } while (!cursor.isEmpty());
        assertThat(found).containsExactlyInAnyOrderElementsOf(names(60));
        for (int i = 0; i < 3; i++) client();
        assertThat(join(store.inspector().clients(100)).size()).isGreaterThanOrEqualTo(4);
        store.close();
        Inspector inspector = client().inspector();
        assertThat(join(inspector.holdersAsync(Kind.LOCK, "name7"))).hasSize(1);
        assertThat(join(inspector.forceReleaseAsync(Kind.LOCK, "name7", "anna")))
                .isTrue();
        assertThat(join(inspector.holdersAsync(Kind.LOCK, "name7"))).isEmpty();
    }

    @Test
    @DisplayName("a crashed writer that waits behind a reader blocks other readers only briefly")
    void aCrashedWriterIsSkipped() {
        LockLease reading = join(client().readWriteLock("rw").readLock().acquireAsync());
        RedisTransport dying = transport();
        Locks dead = Locks.on(RedisLeaseStore.over(dying));
        dead.readWriteLock("rw").writeLock().acquireAsync();
        Awaitility.await("it waits")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> CLUSTER.command(Keys.of("rw", "rw-queue"), "ZCARD", Keys.of("rw", "rw-queue"))
                        .equals("1"));
        dying.close();
        long began = System.nanoTime();
        assertThat(join(client().readWriteLock("rw").readLock().acquireAsync()).isHeld())
                .isTrue();
        System.out.println("E1 in a cluster a dead writer was passed over after "
                + Duration.ofNanos(System.nanoTime() - began).toMillis() + " ms");
        assertThat(reading.isHeld()).isTrue();
    }

    @Test
    @DisplayName("each node of a cluster makes durable grants; without its replica it makes none, and the lock is free")
    void durableGrants() {
        LeaseOptions durable = LeaseOptions.defaults().withDurability(Durability.replicas(1, Duration.ofSeconds(10)));
        LeaseOptions impatient = LeaseOptions.defaults().withDurability(Durability.replicas(1, BRIEF));
        Locks client = client();
        for (String name : names(6)) join(client.lock(name, durable).acquireAsync());
        String name = "one-more";
        Locks other = client();
        List<RedisServer> replicas = CLUSTER.replicasOf(CLUSTER.primaryOf(Keys.of(name, "lock")));
        replicas.forEach(RedisServer::freeze);
        try {
            Awaitility.await("nobody confirms").atMost(20, TimeUnit.SECONDS).until(() -> confirming(name) == 0);
            assertThatThrownBy(() -> join(client.lock(name, impatient).acquireAsync()))
                    .hasCauseInstanceOf(DurabilityException.class);
            assertThat(join(other.lock(name).tryAcquireAsync())).isPresent();
        } finally {
            replicas.forEach(RedisServer::thaw);
        }
    }
}
