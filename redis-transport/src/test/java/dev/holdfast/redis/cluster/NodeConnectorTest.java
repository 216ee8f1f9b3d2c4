package dev.holdfast.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.PubSubConnection;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Where a node is looked for. */
class NodeConnectorTest {

    private static final String ONE_ADDRESS = """
            a1 10.0.0.1:8500@1 myself,master - 0 0 1 connected 0-99
            b1 10.0.0.1:8501@1 master - 0 0 2 connected 100-16383
            """;

    private final List<String> tried = new ArrayList<>();

    @Test
    @DisplayName("a name that nobody can resolve is replaced by the node's address")
    void aNameMayOnlyDescribeTheNode() {
        NodeConnector connector = connector("10.0.0.1", "10.0.0.9:7000");
        learn(connector, "a1 10.0.0.1:7000@1,described master - 0 0 1 connected 0-16383");
        assertThat(connect(connector, "described", 7000)).isTrue();
        assertThat(connect(connector, "described", 7000)).isTrue();
        assertThat(tried).containsExactly("described:7000", "10.0.0.1:7000", "10.0.0.1:7000");
    }

    @Test
    @DisplayName("nodes behind one address are also reached by the name that the user gave")
    void nodesBehindOneAddressHaveTheGivenName() {
        NodeConnector connector = connector("given", "given:10000");
        learn(connector, ONE_ADDRESS);
        assertThat(connect(connector, "10.0.0.1", 8501)).isTrue();
        // A redirection may name a node that is new.
        assertThat(connect(connector, "10.0.0.1", 8502)).isTrue();
        assertThat(tried).containsExactly("10.0.0.1:8501", "given:8501", "10.0.0.1:8502", "given:8502");
    }

    @Test
    @DisplayName(
            "nodes with several addresses are not looked for behind the name that the user gave, which leads to one of them")
    void nodesWithSeveralAddressesAreWhereTheySay() {
        NodeConnector connector = connector("given", "given:10000");
        learn(connector, ONE_ADDRESS + "c1 10.0.0.2:8500@1 slave a1 0 0 1 connected");
        assertThat(connect(connector, "10.0.0.1", 8501)).isFalse();
        assertThat(tried).containsExactly("10.0.0.1:8501");
    }

    private static void learn(NodeConnector connector, String nodes) {
        connector.learn(Topology.of(List.of(NodeView.of(nodes, "asked"))));
    }

    private static boolean connect(NodeConnector connector, String host, int port) {
        return !connector.connect(new Address(host, port)).toCompletableFuture().isCompletedExceptionally();
    }

    /** @param reachable the only host that takes connections */
    private NodeConnector connector(String reachable, String seed) {
        return new NodeConnector(
                new Connector() {
                    @Override
                    public CompletionStage<CommandConnection> connect(Address to) {
                        tried.add(to.toString());
                        if (!to.host().equals(reachable))
                            return CompletableFuture.failedFuture(
                                    BackendUnavailableException.transientFailure("nobody there", null));
                        return CompletableFuture.completedFuture((CommandConnection) Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {CommandConnection.class},
                                (proxy, method, arguments) -> null));
                    }

                    @Override
                    public PubSubConnection openPubSub(Address from, Duration timeout) {
                        throw new UnsupportedOperationException();
                    }
                },
                List.of(Address.of(seed, "")));
    }
}
