package dev.holdfast.redis.cluster;

import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.PubSubConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Connects to nodes where they say that they are and, if that fails, where else they can be found:
 *
 * <ul>
 *   <li>A node may announce a name that only describes it, and that nobody can resolve. Then its address is used.
 *   <li>All nodes may be behind one address, which they announce although their certificates are for a name. Then the name is used
 *       by which the user has called them. The certificate has to match it.
 * </ul>
 */
final class NodeConnector implements Connector {

    private final Connector connector;

    /** The first host that the user gave by its name, or null. */
    private final @Nullable String name;

    /** Whether a node was found at the other place. There it is looked for from then on. */
    private final Map<Address, Boolean> elsewhere = new PinnedMap<>();

    private volatile Map<Address, Address> numbers = Map.of();

    /** The address that all nodes announce, or null. */
    private volatile @Nullable String shared;

    NodeConnector(Connector connector, List<Address> seeds) {
        this.connector = connector;
        this.name = seeds.stream()
                .map(Address::host)
                .filter(host -> !isNumeric(host))
                .findFirst()
                .orElse(null);
    }

    void learn(Topology topology) {
        numbers = topology.numbers();
        List<String> hosts =
                topology.members().stream().map(Address::host).distinct().toList();
        shared = hosts.size() == 1 && isNumeric(hosts.get(0)) ? hosts.get(0) : null;
    }

    private static boolean isNumeric(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    @Override
    public CompletionStage<CommandConnection> connect(Address to) {
        Address other = other(to);
        if (other == null) return connector.connect(to);
        Boolean known = elsewhere.get(to);
        if (known != null) return connector.connect(known ? other : to);
        return connect(to, to, false)
                .exceptionallyCompose(failure -> connect(to, other, true)
                        // The first failure says what the node announces.
                        .exceptionallyCompose(again -> CompletableFuture.failedFuture(failure)));
    }

    private CompletionStage<CommandConnection> connect(Address node, Address place, boolean other) {
        return connector.connect(place).thenApply(connection -> {
            elsewhere.put(node, other);
            return connection;
        });
    }

    /** Messages come from nodes to which there is a connection for commands. */
    @Override
    public PubSubConnection openPubSub(Address from, Duration timeout) {
        Address other = elsewhere.getOrDefault(from, false) ? other(from) : null;
        return connector.openPubSub(other == null ? from : other, timeout);
    }

    private @Nullable Address other(Address node) {
        if (name != null && node.host().equals(shared)) return new Address(name, node.port());
        return numbers.get(node);
    }
}
