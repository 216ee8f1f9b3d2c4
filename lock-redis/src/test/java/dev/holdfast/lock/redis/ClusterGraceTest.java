package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
