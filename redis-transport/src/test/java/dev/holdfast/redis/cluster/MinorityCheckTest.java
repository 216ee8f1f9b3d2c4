package dev.holdfast.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.Keys;
import dev.holdfast.redis.cluster.FakeCluster.FakeNode;
import dev.holdfast.redis.testing.CutOffs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A primary refuses a renewal with CLUSTERDOWN. Its clock shows 100 s, and the failed nodes have last replied at 94 s. */
class MinorityCheckTest {

    private final FakeCluster cluster = new FakeCluster();
    private final FakeNode primary = cluster.nodes.getFirst();
    private final CutOffs holder = new CutOffs();

    @BeforeEach
    void subscribe() {
        var _ = cluster.transport.subscribe(Keys.channel("a"), _ -> {}, holder.onResumed(() -> {}));
    }

    private List<CutOffs.CutOff> refusedRenewal(int failedPrimaries, boolean hasReplicaFailed) {
        holder.all.clear();
        StringBuilder view = new StringBuilder();
        for (int i = 0; i < 4; i++) {
            String flags = i == 0 ? "myself,master" : i <= failedPrimaries ? "master,fail?" : "master";
            view.append("id%d %s@1 %s - 0 94000 1 connected %d-%d\n"
                    .formatted(i, cluster.nodes.get(i).address, flags, i * 4096, i * 4096 + 4095));
        }
        view.append("id4 %s@1 %s id0 0 94000 1 connected"
                .formatted(cluster.spare.address, hasReplicaFailed ? "slave,fail?" : "slave"));
        primary.view = view.toString();
        primary.error = "CLUSTERDOWN The cluster is down";
        var renewal = cluster.renew(0);
        cluster.advance(100);
        assertThat(renewal).isCompletedExceptionally();
        cluster.advance(500);
        return holder.all;
    }

    @Test
    void aPrimaryWithoutTheMajorityAndItsReplicaIsCutOffSinceTheLastPong() {
        assertThat(refusedRenewal(3, true)).singleElement().satisfies(cut -> {
            assertThat(cut.since()).isBetween(Duration.ofMillis(6000), Duration.ofMillis(6100));
            assertThat(cut.names()).accepts(FakeCluster.keyOf(0)).rejects(FakeCluster.keyOf(1));
        });
    }

    @Test
    void aPrimaryThatReachesItsReplicaHasNoRival() {
        assertThat(refusedRenewal(3, false)).isEmpty();
    }

    private void replicated(int ofPrimary, int ofReplica) {
        primary.replication = "slave0:ip=127.0.0.1,port=1,state=online,offset=%d,lag=0\r\nmaster_repl_offset:%d"
                .formatted(ofReplica, ofPrimary);
    }

    @Test
    void renewalsCountAgainOnceThePrimaryHasItsMajorityAndAReplicaHasThem() {
        replicated(500, 100);
        assertThat(refusedRenewal(3, true)).hasSize(1);
        assertThat(refusedRenewal(0, false)).as("while only the bus has healed").isEmpty();
        replicated(900, 500);
        assertThat(refusedRenewal(0, false)).singleElement().returns(Duration.ZERO, CutOffs.CutOff::since);
    }

    @Test
    void theyDoNotIfThePrimaryHidItsOffset() {
        assertThat(refusedRenewal(3, true)).hasSize(1);
        replicated(900, 900);
        assertThat(refusedRenewal(0, false)).isEmpty();
    }

    @Test
    void aPrimaryThatReachesTheMajorityHasNoRival() {
        assertThat(refusedRenewal(1, true)).isEmpty();
    }
}
