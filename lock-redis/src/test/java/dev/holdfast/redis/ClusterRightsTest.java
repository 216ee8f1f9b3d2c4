package dev.holdfast.redis;

import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.redis.RedisFenceGate;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SecurityPage;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The permissions that {@code docs/operate/security.md} documents for a cluster, in addition to those of a feature. */
@Tag("topology")
@Timeout(120)
class ClusterRightsTest {

    private static final Duration LEASE = Duration.ofSeconds(60);

    @Test
    void locksNeedOnlyTheDocumentedPermissions() {
        try (ClusterServers cluster = ClusterServers.start(3, 0)) {
            for (RedisServer each : cluster.servers())
                SecurityPage.allow(
                        each, "clerk", "secret", List.of("locks", "fence gates in Redis", "if it is a cluster"));
            try (LettuceTransport transport = LettuceTransport.builder(
                                    cluster.uri().replace("redis://", "redis://clerk:secret@"))
                            .connectTimeout(Duration.ofSeconds(20))
                            .connect();
                    RedisLeaseStore store = RedisLeaseStore.over(transport)) {
                for (int i = 0; i < 30; i++) lock(store, "job:" + i);
                RedisServer other = halfMoved(cluster, "job:half");
                RedisFenceGate.over(transport).admit("job:half", 7);
                assertThat(other.command("CLUSTER", "COUNTKEYSINSLOT", Integer.toString(slotOf("job:half"))))
                        .as("it was asked for behind ASKING")
                        .isEqualTo("1");
            }
        }
    }

    @Test
    void theCredentialsOfAnApplicationsClusterClientApply() {
        try (ClusterServers cluster = ClusterServers.start(3, 0)) {
            for (RedisServer each : cluster.servers()) {
                SecurityPage.allow(each, "clerk", "secret", List.of("locks", "if it is a cluster"));
                each.command("ACL", "SETUSER", "default", "-eval", "-evalsha");
            }
            String uri = cluster.servers().get(0).uri("clerk", "secret") + "/1";
            try (RedisClusterClient client = RedisClusterClient.create(uri);
                    LettuceTransport transport = LettuceTransport.of(client);
                    RedisLeaseStore store = RedisLeaseStore.over(transport)) {
                for (int i = 0; i < 30; i++) lock(store, "job:" + i);
            }
        }
    }

    @Test
    void aMissingPermissionIsReported() {
        try (ClusterServers cluster = ClusterServers.start(3, 0)) {
            for (RedisServer each : cluster.servers()) SecurityPage.allow(each, "clerk", "secret", List.of("locks"));
            assertThatThrownBy(
                            () -> LettuceTransport.builder(cluster.uri().replace("redis://", "redis://clerk:secret@"))
                                    .connectTimeout(Duration.ofSeconds(20))
                                    .connect())
                    .hasMessageContaining("NOPERM")
                    .hasMessageContaining("cluster");
        }
    }

    /** Starts the migration of a slot: keys that do not exist yet are from now on accessed on this node. */
    private static RedisServer halfMoved(ClusterServers cluster, String name) {
        RedisServer from = cluster.primaryOf(slotOf(name));
        RedisServer to = cluster.primaries().stream()
                .filter(each -> each != from)
                .findFirst()
                .orElseThrow();
        cluster.beginMove(slotOf(name), to);
        return to;
    }

    private static int slotOf(String name) {
        return Slots.of(Keys.of(name, "gate"));
    }

    private static void lock(RedisLeaseStore store, String name) {
        OwnerId owner = new OwnerId("a", 1, Duration.ofSeconds(3));
        assertThat(join(store.acquire(name, owner, LEASE, true))).isInstanceOf(Reply.Granted.class);
        assertThat(join(store.renew(name, owner, LEASE))).isTrue();
    }
}
