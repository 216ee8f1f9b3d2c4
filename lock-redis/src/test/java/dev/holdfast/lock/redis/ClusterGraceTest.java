package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.engine.Servers;
import dev.holdfast.lock.internal.grace.GracePolicy;
import dev.holdfast.lock.internal.grace.KnownServers;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.RecordingTransport;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The grace period on a cluster, where it applies to each shard by itself. */
@Tag("topology")
@Tag("gate")
class ClusterGraceTest extends GraceFixture {

    private static final String NAME = "lock";
    private static final String KEY = Keys.of(NAME, "lock");

    private final ClusterServers cluster = opened(ClusterServers.start(3, 0));
    private final RedisServer primary = cluster.primaryOf(KEY);

    @Test
    void quietHoldersOfAllLibrariesReclaimAtARestartedNodeAndOtherShardsDoNotWait() throws Exception {
        List<Locks> clients =
                Stream.of(ClientLibrary.values()).map(this::client).toList();
        List<String> names = names(primary::equals).limit(clients.size()).toList();
        List<LockLease> leases = new ArrayList<>();
        for (Locks locks : clients)
            leases.add(locks.lock(names.get(leases.size()), LONG).acquire());
        cluster.kill(primary);
        cluster.restart(primary);
        until(() -> names.stream().allMatch(name -> isTaken(primary, name)));
        for (Locks locks : clients) {
            locks.lock(nameElsewhere())
                    .tryAcquire(PERIOD.dividedBy(2))
                    .orElseThrow()
                    .release();
            assertWaits(locks, NAME);
        }
        for (LockLease lease : leases) assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void anIdleClientWaitsAtAPromotedReplica() {
        cluster.addReplica(primary);
        Locks idle = client(ClientLibrary.chosen());
        int slot = cluster.slotOf(KEY);
        cluster.kill(primary);
        cluster.awaitFailoverFrom(primary, slot);
        assertWaits(idle, NAME);
        endWait();
        assertThat(idle.lock(NAME).tryAcquire()).isPresent();
    }

    @Test
    void aSlotMigrationStartsNoWaitAndRevivesNoDeletedKey() throws Exception {
        Locks locks = client(ClientLibrary.chosen());
        RedisServer added = cluster.add();
        for (RedisServer target : List.of(cluster.primaryOf(Keys.of(nameElsewhere(), "lock")), added)) {
            LockLease lease = locks.lock(NAME, LONG).acquire();
            cluster.moveSlot(cluster.slotOf(KEY), target);
            target.command("DEL", KEY);
            assertThatThrownBy(lease::renew).isInstanceOf(LeaseLostException.class);
            // Its uptime is shorter than the period.
            if (target.equals(added)) endWait();
            locks.lock(NAME).tryAcquire(Duration.ofSeconds(10)).orElseThrow().release();
        }
    }

    @Test
    void anIdleClientWaitsAtARestartedNodeThatItHasNeverMet() throws Exception {
        Locks idle = client(ClientLibrary.chosen());
        RedisServer added = cluster.add();
        cluster.moveSlot(cluster.slotOf(KEY), added);
        cluster.kill(added);
        cluster.restart(added);
        assertWaits(idle, NAME);
    }

    @Test
    void aNodeThatReturnsWithANewIdIsARestart() throws Exception {
        Locks explicit = client(ClientLibrary.chosen());
        Locks byDefault = defaultClient();
        List<String> names = names(primary::equals).limit(3).toList();
        LockLease kept = explicit.lock(names.get(0), LONG).acquire();
        LockLease alsoKept = byDefault.lock(names.get(1), LONG).acquire();
        RedisServer added = cluster.replace(primary);

        until(() -> isTaken(added, names.get(0)));
        assertWaits(explicit, names.get(2));
        assertThat(kept.release()).isEqualTo(ReleaseOutcome.RELEASED);
        until(() -> isTaken(added, names.get(1)));
        assertThat(alsoKept.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void repliesOfOtherShardsDoNotHideThatAHolderWasCutOffForTheTokenMemory() throws Exception {
        List<Locks> clients = List.of(defaultClient(), client(ClientLibrary.chosen()));
        List<String> names = names(primary::equals).limit(2).toList();
        List<String> others = names(server -> !server.equals(primary)).limit(2).toList();
        List<LockLease> leases = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            leases.add(clients.get(i).lock(names.get(i), LONG).acquire());
            opened(clients.get(i).lock(others.get(i), LONG).acquire());
        }
        for (RedisServer node : cluster.servers()) node.config("cluster-require-full-coverage", "no");
        cluster.kill(primary);
        skip(Duration.ofMinutes(11));
        long since = now();
        for (int i = 0; i < 2; i++) {
            KnownServers known = Servers.of(clients.get(i));
            int slot = cluster.slotOf(Keys.of(others.get(i), "lock"));
            until(() -> known.wasReachedAfter(since, slot, 0));
        }
        cluster.restart(primary);
        for (LockLease lease : leases) assertThat(lossOf(lease)).isEqualTo(LossCause.REFUSED);
    }

    @Test
    void aHoldersProbeStartsTheWaitOfAShardThatItDoesNotUse() throws Exception {
        RedisServer replica = cluster.addReplica(primary);
        Locks locks = client(ClientLibrary.chosen());
        LockLease lease = locks.lock(nameElsewhere(), LONG).acquire();
        replica.command("CLUSTER", "FAILOVER", "TAKEOVER");
        until(() -> Servers.waits(locks));
        endWait();
        locks.lock(NAME).tryAcquire(PERIOD.dividedBy(2)).orElseThrow().release();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void byDefaultAQuietHolderReclaimsAtTheReplicaOfAHungPrimary() throws Exception {
        RedisServer replica = cluster.addReplica(primary);
        Locks locks = defaultClient();
        replica.command("CONFIG", "SET", "masterauth", "wrong");
        primary.command("CLIENT", "KILL", "TYPE", "replica");
        LockLease elsewhere = locks.lock(nameElsewhere(), LONG).acquire();
        LockLease lease = locks.lock(NAME, LONG).acquire();

        cluster.freeze(primary);
        replica.command("CLUSTER", "FAILOVER", "TAKEOVER");
        until(() -> isTaken(replica, NAME));
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(elsewhere.release()).isEqualTo(ReleaseOutcome.RELEASED);
        cluster.kill(primary);
    }

    @Test
    void withoutClusterInfoOnlyThePromotedShardStaysCheckedAndItsFirstCallPauses() throws Exception {
        RedisServer replica = cluster.addReplica(primary);
        for (RedisServer node : cluster.servers())
            node.command("ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all", "-cluster|info");
        Locks locks =
                ready(withoutSetting(LettuceTransport.connect(cluster.uri().replace("//", "//app:secret@"))));
        String other = nameElsewhere();
        RedisServer otherShard = cluster.primaryOf(Keys.of(other, "lock"));
        stopClock();
        // The lease keeps the client's topology current.
        LockLease lease = locks.lock(other, LONG).acquire();
        replica.command("CLUSTER", "FAILOVER", "TAKEOVER");
        tickUntil(() -> Servers.of(locks).epoch() == 1);
        assertThat(Servers.waits(locks)).isFalse();
        lease.release();
        until(() -> {
            skip(Duration.ofSeconds(1));
            locks.lock(other).acquire().release();
            return !Servers.of(locks).isInDoubt();
        });

        skip(Duration.ofHours(1));
        otherShard.command("CONFIG", "RESETSTAT");
        for (int i = 0; i < 10; i++) locks.lock(other).acquire().release();
        assertThat(otherShard.command("INFO", "commandstats")).doesNotContainPattern("cmdstat_info:calls=\\d\\d");

        CompletableFuture<LockLease> first = locks.lock(NAME).acquireAsync().toCompletableFuture();
        tickUntil(() -> Servers.waits(locks));
        assertThat(first).isNotDone();
        skip(GracePolicy.DEFAULT.period());
        first.get().release();
    }

    /** The transport refreshes the topology if a renewal is late. */
    @Test
    void onlyTheProbesOfAHolderAreMarkedAsRenewalsAndTheyReachEachShardThatHasALease() throws Exception {
        RecordingTransport byDefault = recording();
        RecordingTransport explicit = recording();
        List<Locks> clients = List.of(ready(withoutSetting(byDefault)), client(explicit));
        assertThat(Stream.of(byDefault, explicit).flatMap(ClusterGraceTest::probes))
                .isNotEmpty()
                .noneMatch(probe -> probe.script().isRenewal());

        String other = nameElsewhere();
        Lease many = clients.get(0)
                .all(IntStream.range(0, 50)
                        .mapToObj(i -> "many:" + i)
                        .filter(name -> cluster.primaryOf(Keys.of(name, "lock")).equals(primary))
                        .toList())
                .withOptions(LONG)
                .acquire();
        Lease permit = clients.get(0).semaphore(other, 1).withOptions(LONG).acquire();
        Lease lock = clients.get(1).lock(NAME, LONG).acquire();
        until(() -> probedKeys(byDefault).contains(Keys.of(other, "permits"))
                && probedKeys(byDefault).stream().anyMatch(key -> key.contains("many:"))
                && probes(explicit).anyMatch(probe -> probe.script().isRenewal()));
        assertThat(probes(byDefault).filter(probe -> !probe.keys().isEmpty()))
                .allMatch(probe -> probe.script().isRenewal());
        for (Lease lease : List.of(many, permit, lock)) lease.release();
    }

    private RecordingTransport recording() {
        return new RecordingTransport(
                opened(ClientLibrary.chosen().openCluster(cluster.uri())).transport());
    }

    private static Stream<RecordingTransport.Sent> probes(RecordingTransport recording) {
        return recording.sent().stream().filter(sent -> sent.script().toString().equals("server_probe.lua"));
    }

    private static List<String> probedKeys(RecordingTransport recording) {
        return probes(recording).flatMap(sent -> sent.keys().stream()).toList();
    }

    private Locks defaultClient() {
        return ready(withoutSetting(
                opened(ClientLibrary.chosen().openCluster(cluster.uri())).transport()));
    }

    private Locks client(ClientLibrary library) {
        return client(opened(library.openCluster(cluster.uri())).transport());
    }

    private String nameElsewhere() {
        return names(server -> !server.equals(primary)).findFirst().orElseThrow();
    }

    private Stream<String> names(Predicate<RedisServer> owner) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> "name:" + i)
                .filter(name -> owner.test(cluster.primaryOf(Keys.of(name, "lock"))));
    }
}
