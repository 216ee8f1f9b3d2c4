package dev.holdfast.redis.cluster;

import static dev.holdfast.redis.testing.Stages.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.Failures;
import dev.holdfast.redis.NamespacedTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.cluster.FakeCluster.FakeNode;
import dev.holdfast.redis.internal.Sharded;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules on a cluster, in virtual time. No assertion depends on which nodes the transport picks at random. */
@Tag("long")
class ClusterTransportTest {

    private final FakeCluster cluster = new FakeCluster();
    private final FakeNode first = cluster.nodes.get(0);
    private final FakeNode second = cluster.nodes.get(1);

    private void assertServedBy(FakeNode node, int shard) {
        CompletableFuture<List<String>> call = cluster.run(shard);
        cluster.advance(20);
        assertThat(call).isCompletedWithValue(List.of(node.address.toString()));
    }

    private Throwable failureOf(int shard) {
        CompletableFuture<?> call = cluster.run(shard);
        cluster.advance(4000);
        assertThat(call).isDone();
        return failure(call);
    }

    private int total(ToIntFunction<FakeNode> count) {
        return cluster.nodes.stream().mapToInt(count).sum();
    }

    @Test
    void aScriptGoesStraightToTheOwnerOfItsSlot() {
        for (int shard = 0; shard < 4; shard++) assertServedBy(cluster.nodes.get(shard), shard);
        assertThat(total(node -> node.received)).isEqualTo(4);
    }

    @Test
    void theShardOfAKeyIsKnownThroughWrappers() {
        Sharded shards = Sharded.of(
                NamespacedTransport.in("a").apply(NamespacedTransport.in("b").apply(cluster.transport)));
        for (int shard = 0; shard < 4; shard++)
            assertThat(shards.shardOf(FakeCluster.keyOf(shard)))
                    .isEqualTo(cluster.nodes.get(shard).address.toString());
    }

    @Test
    void aCommandWithoutAReplyIsNotRepeatedAtTheNextOwner() {
        first.link.loseReplies();
        CompletableFuture<?> call = cluster.run(0);
        cluster.advance(5);
        cluster.move(0, cluster.spare, cluster.nodes);
        first.link.heal();
        cluster.advance(30_000);
        assertThat(call).isDone();
        assertThat(failure(call)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(total(node -> node.received)).isEqualTo(1);
        assertServedBy(cluster.spare, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TRYAGAIN later", "CLUSTERDOWN The cluster is down"})
    void aRefusalIsLeftToTheCallerAndRefreshesTheTopology(String error) {
        first.error = error;
        int queries = total(node -> node.topologyQueries);
        assertThat(failureOf(0))
                .isInstanceOfSatisfying(
                        BackendUnavailableException.class,
                        e -> assertThat(e.isTransient()).isTrue());
        assertThat(total(node -> node.received)).isEqualTo(1);
        assertThat(total(node -> node.topologyQueries)).isEqualTo(queries + 3);
    }

    @Test
    void movedIsFollowedAndRefreshesAllSlots() {
        cluster.move(0, cluster.spare, cluster.nodes);
        cluster.move(1, first, cluster.nodes);
        assertServedBy(cluster.spare, 0);
        cluster.advance(300);
        assertServedBy(first, 1);
        assertThat(second.received).isZero();
        assertThat(total(node -> node.executed)).isEqualTo(2);
    }

    @Test
    void askIsFollowedWithAskingAndOnlyByThatCommand() {
        first.error = "ASK 1 " + second.address;
        assertServedBy(second, 0);
        first.error = null;
        assertServedBy(first, 0);
        assertThat(second.received).isEqualTo(1);
    }

    @Test
    void nodesThatRedirectToEachOtherEndTheCommandAsNotExecuted() {
        cluster.move(0, second, List.of(first));
        assertThat(failureOf(0)).isInstanceOf(BackendUnavailableException.class).hasMessageContaining("redirected");
        assertThat(total(node -> node.received)).isEqualTo(1 + ClusterTransport.MAX_REDIRECTIONS);
    }

    @Test
    void aCommandIsNotRedirectedAfterItsTimeout() {
        cluster.nodes.forEach(node -> node.link.roundTrip(Duration.ofMillis(1500)));
        cluster.move(0, second, List.of(first));
        cluster.move(0, cluster.spare, List.of(second, cluster.spare));
        assertThat(failureOf(0)).isInstanceOf(BackendUnavailableException.class);
        cluster.advance(10_000);
        assertThat(total(node -> node.executed)).isZero();
    }

    @Test
    void anIdleClientSendsOneCommandInThirtySecondsAtMost() {
        cluster.subscribeHolderOf(Set.of(), () -> {});
        cluster.advance(10_000);
        int before = total(node -> node.commands);
        int queries = total(node -> node.topologyQueries);
        cluster.advance(600_000);
        assertThat(total(node -> node.commands) - before)
                .isBetween(14, 20)
                .isEqualTo(total(node -> node.topologyQueries) - queries);
    }

    /** The client then repeats its releases, which the old primary has acknowledged in vain. */
    @Test
    void aFailoverRightAfterTheLastReleaseIsFollowed() {
        cluster.advance(10_000);
        var release = cluster.transport.evalsha(
                Script.of("release", "return {}").asUpkeep(), List.of(FakeCluster.keyOf(0)), List.of());
        cluster.advance(100);
        assertThat(release).isCompletedWithValue(List.of(first.address.toString()));
        cluster.move(0, cluster.spare, cluster.nodes);
        cluster.advance(5000);
        int received = first.received;
        assertServedBy(cluster.spare, 0);
        assertThat(first.received).as("no redirection").isEqualTo(received);
    }

    @Test
    void releasesOnAnotherShardDoNotPostponeThatForEver() {
        cluster.advance(10_000);
        Script release = Script.of("release", "return {}").asUpkeep();
        for (int second = 0; second < 10; second++) {
            String key = FakeCluster.keyOf(second == 0 ? 0 : 1);
            var released = cluster.transport.evalsha(release, List.of(key), List.of());
            cluster.advance(1000);
            assertThat(released).isCompleted();
            if (second == 0) cluster.move(0, cluster.spare, cluster.nodes);
        }
        int received = first.received;
        assertServedBy(cluster.spare, 0);
        assertThat(first.received).as("no redirection").isEqualTo(received);
    }

    @Test
    void aCallThatAwaitsAPingIsNotSentToAPrimaryThatWasReplacedMeanwhile() {
        cluster.advance(7000);
        first.link.roundTrip(Duration.ofMillis(1500));
        cluster.move(0, cluster.spare, cluster.nodes.subList(1, cluster.nodes.size()));
        CompletableFuture<?> call = cluster.run(0);
        second.error = "TRYAGAIN later";
        assertThat(failureOf(1)).as("refreshes the topology").isNotNull();
        assertThat(first.received).isZero();
        assertThat(failure(call)).isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void anIdleClientFollowsAFailoverOfASilentPrimary() {
        first.link.blackhole();
        cluster.move(0, cluster.spare, cluster.nodes);
        cluster.advance(45_000);
        assertServedBy(cluster.spare, 0);
    }

    @Test
    void theFirstCallAfterAnUnnoticedFailoverIsNotSentAndFindsTheSuccessor() {
        cluster.advance(7000);
        first.link.blackhole();
        cluster.move(0, cluster.spare, cluster.nodes);
        CompletableFuture<?> call = cluster.run(0);
        cluster.advance(3200);
        assertThat(call).isDone();
        assertThat(failure(call)).isInstanceOf(BackendUnavailableException.class);
        assertServedBy(cluster.spare, 0);
    }

    @Test
    void aClientWithIdBlocksKeepsProbingItsConnection() {
        Script lease = Script.of("ids", "return {}").needing(Script.Need.CLONE_DETECTION);
        var _ = cluster.transport.evalsha(lease, List.of(FakeCluster.keyOf(0)), List.of());
        cluster.advance(60_000);
        for (int i = 0; i < 20; i++) {
            int before = first.commands;
            cluster.advance(2600);
            assertThat(first.commands).isGreaterThan(before);
        }
    }

    @Test
    void aFailureDuringAQueryCausesAnotherOne() {
        first.link.refuse();
        assertThat(cluster.run(0)).isCompletedExceptionally();
        cluster.nodes.forEach(node -> node.link.roundTrip(Duration.ofMillis(400)));
        int queries = total(node -> node.topologyQueries);
        while (total(node -> node.topologyQueries) == queries && cluster.time.step()) cluster.advance(5);
        cluster.move(0, cluster.spare, cluster.nodes);
        assertThat(cluster.run(0)).isCompletedExceptionally();
        cluster.spare.link.roundTrip(Duration.ofMillis(2));
        cluster.advance(2000);
        assertServedBy(cluster.spare, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void evictionsAreWatchedWhereSomethingIsHeld(int shard) {
        List<String> events = new ArrayList<>();
        Set<String> held = new HashSet<>();
        cluster.subscribeHolderOf(held, () -> events.add("revalidate"));
        cluster.advance(60_000);
        held.add(FakeCluster.keyOf(shard));
        // Before the first poll.
        cluster.nodes.get(shard).evicted++;
        cluster.advance(2600);
        assertThat(events).hasSize(1);
        cluster.advance(60_000);
        assertThat(events).hasSize(1);
        cluster.nodes.get(shard).evicted++;
        cluster.advance(2600);
        assertThat(events).hasSize(2);
        assertThat(total(node -> node.evictionPolls)).isEqualTo(cluster.nodes.get(shard).evictionPolls);
    }

    @Test
    void threeNodesAreQueriedEveryFiveToTenSeconds() {
        cluster.subscribeHolderOf(Set.of("held"), () -> {});
        int queries = total(node -> node.topologyQueries);
        cluster.advance(4900);
        assertThat(total(node -> node.topologyQueries)).isEqualTo(queries);
        while (total(node -> node.topologyQueries) == queries && cluster.time.step()) cluster.advance(5);
        assertThat(cluster.time.elapsedNanos())
                .isLessThan(Duration.ofMillis(10_100).toNanos());
        assertThat(total(node -> node.topologyQueries)).isEqualTo(queries + 3);
    }

    @ParameterizedTest(name = "the stale nodes reply after {0} ms")
    @ValueSource(ints = {1, 10})
    void theGreatestEpochWinsThoughTheOldOwnerStillServes(int roundTrip) {
        cluster.subscribeHolderOf(Set.of("held"), () -> {});
        cluster.move(0, cluster.spare, cluster.nodes.subList(2, 5));
        for (FakeNode stale : List.of(first, second)) stale.link.roundTrip(Duration.ofMillis(roundTrip));
        cluster.advance(10_100);
        assertServedBy(cluster.spare, 0);
        assertThat(first.received).isZero();
    }

    @Test
    void theSuccessorOfADeadPrimaryIsFoundByTheFailedCommand() {
        first.link.refuse();
        cluster.move(0, cluster.spare, cluster.nodes);
        assertThat(cluster.run(0)).isCompletedExceptionally();
        cluster.advance(300);
        assertServedBy(cluster.spare, 0);
    }

    @ParameterizedTest(name = "its node has {0}")
    @ValueSource(strings = {"crashed", "lost its slots"})
    void theOneSubscriptionMovesAndReportsTheGap(String fate) {
        List<String> events = new ArrayList<>();
        cluster.transport.subscribe("news", events::add, () -> events.add("gap"));
        assertThat(total(node -> node.link.subscriptions())).isEqualTo(1);
        FakeNode before = cluster.nodes.stream()
                .filter(node -> node.link.subscriptions() == 1)
                .findFirst()
                .orElseThrow();
        if (fate.equals("crashed")) before.link.refuse();
        else cluster.move(cluster.nodes.indexOf(before), cluster.spare, cluster.nodes);
        cluster.advance(11_000);
        assertThat(before.link.subscriptions()).isZero();
        cluster.nodes.forEach(node -> node.link.publish("news", "hello"));
        assertThat(events).containsExactly("gap", "hello");
    }

    @Test
    void locksShareNoCommandAcrossSlots() {
        assertThat(cluster.transport.writer()).isEmpty();
    }

    @Test
    void closingEndsAllCallsConnectionsAndQueries() {
        cluster.transport.subscribe("news", message -> {}, () -> {});
        CompletableFuture<?> inFlight = cluster.run(0);
        cluster.transport.close();
        assertThat(inFlight).isCompletedExceptionally();
        assertThat(cluster.run(1)).isCompletedExceptionally();
        assertThat(cluster.network.openConnections()).isZero();
        cluster.advance(11_000);
        assertThat(cluster.time.pending()).isZero();
    }

    @Test
    void aRemovedNodeFailsPermanentlyOnlyIfTheTransportIsClosed() {
        assertServedBy(first, 0);
        RedisTransport removed = cluster.transport.nodes().get(0);
        cluster.move(0, cluster.spare, cluster.nodes);
        cluster.subscribeHolderOf(Set.of("any"), () -> {});
        cluster.advance(180_000);
        Script script = Script.of("any", "return {}");
        assertThat(failure(removed.evalsha(script, List.of(), List.of()))).matches(Failures::isTransient);
        cluster.transport.close();
        assertThat(failure(removed.evalsha(script, List.of(), List.of()))).hasMessage("this transport is closed");
    }
}
