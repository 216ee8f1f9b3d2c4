package dev.holdfast.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.Script;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a node's connection is closed, with the transport or when the node has left the cluster. In virtual time. */
class ClosedNodeTest {

    private static final Script WRITE = Script.of("any", "return {}");

    private final FakeCluster cluster = new FakeCluster();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itIsAbortedUnlessOnlyAReleaseIsInFlight(boolean release) {
        cluster.nodes.get(1).link.blackhole();
        var _ = cluster.transport.evalsha(release ? WRITE.asUpkeep() : WRITE, List.of(FakeCluster.keyOf(1)), List.of());
        cluster.advance(5000);
        cluster.transport.close();
        assertThat(cluster.network.aborts()).isEqualTo(release ? 0 : 1);
    }
}
