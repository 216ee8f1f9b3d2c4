package dev.holdfast.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.cluster.FakeCluster.FakeNode;
import dev.holdfast.redis.testing.FakeNetwork.Link;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When the seed of an application's client counts. It claims all slots with the highest epoch. */
@Tag("long")
class FallbackSeedsTest {

    private final FakeCluster cluster = new FakeCluster();
    private final List<FakeNode> primaries = cluster.nodes.subList(0, 4);

    private static void fail(List<FakeNode> nodes, Consumer<Link> fault) {
        nodes.forEach(node -> fault.accept(node.link));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the calls only keep the client active
    private void callFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.run(0);
            cluster.advance(1000);
        }
    }

    private void assertServedBy(FakeNode node) {
        CompletableFuture<List<String>> call = cluster.run(0);
        cluster.advance(1500);
        assertThat(call).isCompletedWithValue(List.of(node.address.toString()));
    }

    @Test
    void theSeedIsFollowedWithAWarningWhenAllKnownNodesRefuse() {
        try (Logs logs = Logs.of("dev.holdfast.redis")) {
            fail(primaries, Link::refuse);
            callFor(3);
            assertServedBy(cluster.seed);
            assertThat(logs.warnings())
                    .filteredOn(line -> line.contains("following the cluster at the seeds"))
                    .hasSize(1);
        }
    }

    @Test
    void theSeedIsFollowedWhenAllKnownNodesAreSilent() {
        fail(primaries, Link::blackhole);
        callFor(35);
        assertServedBy(cluster.seed);
    }

    @Test
    void theSeedIsNotContactedWhileOnePrimaryReplies() {
        fail(primaries.subList(1, 4), Link::refuse);
        callFor(35);
        assertServedBy(primaries.get(0));
        assertThat(cluster.seed.commands).isZero();
    }

    @Test
    void theSeedIsNotContactedWhileTheKnownNodesAreSlow() {
        fail(primaries, link -> link.roundTrip(Duration.ofSeconds(5)));
        callFor(40);
        assertThat(cluster.seed.commands).isZero();
    }

    @Test
    void theSeedIsNotContactedInAShortOutage() {
        fail(primaries, Link::refuse);
        callFor(1);
        fail(primaries, Link::heal);
        callFor(5);
        assertServedBy(primaries.get(0));
        assertThat(cluster.seed.commands).isZero();
    }

    @Test
    void theSeedIsIgnoredWhileOnlyAReplicaReplies() {
        cluster.announceSpare();
        // A refusal makes the client read the topology.
        primaries.get(0).error = "TRYAGAIN later";
        callFor(1);
        fail(primaries, Link::refuse);
        callFor(10);
        assertThat(cluster.seed.received).isZero();
        cluster.move(0, cluster.spare, List.of(cluster.spare));
        callFor(1);
        assertServedBy(cluster.spare);
    }

    @Test
    void knownNodesThatReturnWinAgainstAFasterSeed() {
        cluster.seed.link.refuse();
        fail(primaries, Link::refuse);
        callFor(5);
        fail(primaries, link -> link.roundTrip(Duration.ofMillis(100)));
        fail(primaries, Link::heal);
        cluster.seed.link.heal();
        callFor(5);
        assertServedBy(primaries.get(0));
        assertThat(cluster.seed.topologyQueries).isPositive();
        assertThat(cluster.seed.received).isZero();
    }
}
