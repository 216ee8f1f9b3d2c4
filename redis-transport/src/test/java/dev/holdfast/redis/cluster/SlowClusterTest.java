package dev.holdfast.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.cluster.FakeCluster.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A holder whose round trip to every node is above the command timeout. */
@Tag("long")
class SlowClusterTest {

    private final FakeCluster cluster = new FakeCluster();

    @BeforeEach
    void slowDown() {
        cluster.subscribeHolderOf(Set.of("a"), () -> {});
        cluster.nodes.forEach(node -> node.link.roundTrip(Duration.ofMillis(2_500)));
    }

    private void assertRenewedAt(FakeNode node, long withinMillis) {
        CompletableFuture<List<String>> renewal = cluster.renew(0);
        cluster.advance(withinMillis);
        assertThat(renewal).isCompletedWithValue(List.of(node.address.toString()));
    }

    @Test
    void everyRenewalSucceedsAndTheConnectionsAreKept() {
        for (int i = 0; i < 6; i++) assertRenewedAt(cluster.nodes.get(0), 10_000);
        assertThat(cluster.nodes).allMatch(node -> node.link.drops() == 0);
    }

    @Test
    void aRenewalFollowsARedirection() {
        cluster.move(0, cluster.nodes.get(1), cluster.nodes);
        assertRenewedAt(cluster.nodes.get(1), 5_100);
    }

    @Test
    void renewalsFollowAFailover() {
        cluster.nodes.get(0).link.refuse();
        cluster.move(0, cluster.spare, cluster.nodes);
        assertThat(cluster.renew(0)).isCompletedExceptionally();
        cluster.advance(6_000);
        assertRenewedAt(cluster.spare, 2_600);
    }
}
