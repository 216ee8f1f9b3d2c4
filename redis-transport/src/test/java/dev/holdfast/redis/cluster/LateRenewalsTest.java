package dev.holdfast.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.cluster.FakeCluster.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Each test ends before a command timeout or a periodic query could refresh the topology, or counts the queries. */
@SuppressWarnings("FutureReturnValueIgnored") // the tests look at the queries that these commands cause
class LateRenewalsTest {

    private static final Script UPKEEP = Script.of("upkeep", "return {}").asUpkeep();

    private final FakeCluster cluster = new FakeCluster();
    private final FakeNode first = cluster.nodes.get(0);

    @Test
    void aLateRenewalFindsTheSuccessorWithoutWaitingForTheHungPrimary() {
        hangAndFailOver();
        cluster.renew(0);
        cluster.advance(550);
        assertServedBySpare();
    }

    @Test
    void soDoesALateProbeOfOneNode() {
        RedisTransport node = cluster.transport.nodes().get(0);
        hangAndFailOver();
        node.evalsha(UPKEEP.asRenewal(), List.of(), List.of());
        cluster.advance(550);
        assertServedBySpare();
    }

    @Test
    void aPromptRenewalHidesNoLateOne() {
        hangAndFailOver();
        cluster.renew(1);
        cluster.advance(200);
        cluster.renew(0);
        cluster.renew(1);
        cluster.advance(550);
        assertServedBySpare();
    }

    @Test
    void ifTheOnlyPrimaryHangsItsReplicaIsQueried() {
        cluster.announceSpare();
        for (int shard = 1; shard < 4; shard++) cluster.move(shard, first, cluster.nodes);
        cluster.run(1);
        cluster.advance(2100);
        first.link.blackhole();
        for (int shard = 0; shard < 4; shard++) cluster.move(shard, cluster.spare, cluster.nodes);
        cluster.renew(0);
        cluster.advance(1100);
        assertServedBySpare();
    }

    @Test
    void aSeedThatHasLeftTheClusterIsNotQueriedBecauseThePrimaryIsSlow() {
        FakeNode only = cluster.nodes.get(1);
        for (int shard = 0; shard < 4; shard++) cluster.move(shard, only, cluster.nodes);
        cluster.run(0);
        cluster.advance(2100);
        only.link.roundTrip(Duration.ofMillis(700));
        int atSeed = first.topologyQueries;
        int atPrimary = only.topologyQueries;
        cluster.renew(0);
        cluster.advance(1500);
        assertThat(first.topologyQueries).isEqualTo(atSeed);
        assertThat(only.topologyQueries).isGreaterThan(atPrimary);
    }

    @Test
    void aSlowShardCausesOneQueryASecondHoweverManyRenewalsAreLate() {
        first.link.roundTrip(Duration.ofMillis(700));
        int before = queries();
        for (int i = 0; i < 400; i++) {
            cluster.renew(0);
            cluster.advance(10);
        }
        assertThat(queries() - before).as("of two or three nodes each").isBetween(4 * 2, 4 * 3);
    }

    @Test
    void aRenewalThatStaysInFlightCausesOneQuery() {
        hangAndFailOver();
        cluster.renew(0);
        cluster.advance(600);
        int before = queries();
        cluster.advance(2000);
        assertThat(queries()).isEqualTo(before);
    }

    @Test
    void otherLateCommandsAndPromptRenewalsCauseNoQuery() {
        first.link.roundTrip(Duration.ofMillis(700));
        cluster.nodes.get(1).link.roundTrip(Duration.ofMillis(450));
        int before = queries();
        cluster.run(0);
        cluster.transport.evalsha(UPKEEP, List.of(FakeCluster.keyOf(0)), List.of());
        cluster.renew(1);
        cluster.advance(1900);
        assertThat(queries()).isEqualTo(before);
    }

    @Test
    void renewalsShareOneTimer() {
        LateRenewals late = new LateRenewals(cluster.time, () -> {});
        int before = cluster.time.pending();
        for (int i = 0; i < 10_000; i++) late.watch(null, new CompletableFuture<>());
        assertThat(cluster.time.pending()).isEqualTo(before + 1);
    }

    private void hangAndFailOver() {
        first.link.blackhole();
        cluster.move(0, cluster.spare, cluster.nodes);
    }

    private void assertServedBySpare() {
        CompletableFuture<List<String>> renewal = cluster.renew(0);
        cluster.advance(20);
        assertThat(renewal).isCompletedWithValue(List.of(cluster.spare.address.toString()));
    }

    private int queries() {
        return cluster.nodes.stream().mapToInt(node -> node.topologyQueries).sum();
    }
}
