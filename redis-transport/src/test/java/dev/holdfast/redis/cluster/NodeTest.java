package dev.holdfast.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.connection.Activity;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.PubSubConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** When a node counts as healthy. */
class NodeTest {

    private static final Address HERE = new Address("10.0.0.1", 7000);
    private static final NodeView MINORITY = NodeView.of(
            "a1 10.0.0.1:7000@1 myself,master - 0 0 1 connected 0-99\nb1 10.0.0.2:7000@1 master,fail - 0 0 2 connected 100",
            "asked");
    private static final NodeView ALL =
            NodeView.of("a1 10.0.0.1:7000@1 myself,master - 0 0 1 connected 0-16383", "asked");

    private final VirtualTime time = new VirtualTime();
    private final Node node = new Node(HERE, new Nowhere(), new Activity(time), time, Duration.ofSeconds(2), () -> {});

    @Test
    void aNodeThatDoesNotAnswerIsUnhealthyUntilItDoes() {
        assertThat(node.isHealthy()).isTrue();
        node.recordOutcome(new OutcomeUnknownException("no answer", null));
        assertThat(node.isHealthy()).isFalse();
        node.recordOutcome(null);
        assertThat(node.isHealthy()).isTrue();
    }

    @Test
    @DisplayName("a node that sees only a minority is unhealthy until it sees the majority")
    void aNodeThatSeesAMinorityIsUnhealthy() {
        node.recordView(MINORITY);
        assertThat(node.isHealthy()).isFalse();
        node.recordView(ALL);
        assertThat(node.isHealthy()).isTrue();
    }

    @Test
    void anUnhealthyNodeIsTriedAgainAfterAWhile() {
        node.recordView(MINORITY);
        node.recordOutcome(new OutcomeUnknownException("no answer", null));
        time.advance(Duration.ofSeconds(9));
        assertThat(node.isHealthy()).isFalse();
        time.advance(Duration.ofSeconds(2));
        assertThat(node.isHealthy()).isTrue();
    }

    private record Nowhere() implements Connector {

        @Override
        public CompletionStage<CommandConnection> connect(Address to) {
            return new CompletableFuture<>();
        }

        @Override
        public PubSubConnection openPubSub(Address from, Duration timeout) {
            throw new AssertionError();
        }
    }
}
