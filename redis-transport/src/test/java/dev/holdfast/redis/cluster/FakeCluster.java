package dev.holdfast.redis.cluster;

import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.Slots;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.testing.FakeNetwork;
import dev.holdfast.redis.testing.FakeNetwork.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Four fake primaries with a quarter of the slots each, a spare node, and one client with the real {@link ClusterTransport}. */
final class FakeCluster {

    private static final int SHARDS = 4;
    private static final int SLOTS_EACH = Slots.COUNT / SHARDS;
    private static final Script SCRIPT = Script.of("any", "return {}");

    final VirtualTime time = new VirtualTime();
    final FakeNetwork network = new FakeNetwork(time);
    final List<FakeNode> nodes = new ArrayList<>();
    final FakeNode spare;

    /** At the address that the application's client was given. Not a member of the cluster. */
    final FakeNode seed = new FakeNode(SHARDS + 2);

    final ClusterTransport transport;
    private String replicaLine = "";

    FakeCluster() {
        for (int i = 0; i <= SHARDS; i++) nodes.add(new FakeNode(i + 1));
        spare = nodes.get(SHARDS);
        for (FakeNode node : nodes) for (int i = 0; i < SHARDS; i++) node.claims.add(new Claim(nodes.get(i), 1));
        for (int i = 0; i < SHARDS; i++) seed.claims.add(new Claim(seed, 3));
        transport = new ClusterTransport(
                network,
                List.of(nodes.get(0).address),
                List.of(seed.address),
                ConnectAttempt.now("the fake cluster", Duration.ofMinutes(1), failure -> null),
                FakeNetwork.TIMEOUT,
                time,
                Runnable::run);
        CompletableFuture<Void> started = transport.start();
        advance(20);
        started.getNow(null);
    }

    /** Subscribes a lock client that holds these names. */
    void subscribeHolderOf(Set<String> held, Runnable resumed) {
        LeaseHolder holder = names -> held.stream().anyMatch(names);
        transport.subscribe(Keys.channel("a"), message -> {}, holder.onResumed(resumed));
    }

    static String keyOf(int shard) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "key" + i)
                .filter(key -> Slots.of(key) / SLOTS_EACH == shard)
                .findFirst()
                .orElseThrow();
    }

    void advance(long millis) {
        time.advance(Duration.ofMillis(millis));
    }

    /** Runs a script on a key of the shard; the reply is the address of the node that has executed it. */
    CompletableFuture<List<String>> run(int shard) {
        return transport.evalsha(SCRIPT, List.of(keyOf(shard)), List.of()).toCompletableFuture();
    }

    /** As {@link #run}, for a renewal. */
    CompletableFuture<List<String>> renew(int shard) {
        return transport
                .evalsha(SCRIPT.asRenewal(), List.of(keyOf(shard)), List.of())
                .toCompletableFuture();
    }

    /** Tells these nodes that a shard has a new owner. */
    void move(int shard, FakeNode to, List<FakeNode> informed) {
        for (FakeNode node : informed) node.claims.set(shard, new Claim(to, 2));
    }

    /** Makes all nodes report the spare node as a replica. */
    void announceSpare() {
        replicaLine = "\nid " + spare.address + "@1 slave id 0 0 1 connected";
    }

    private record Claim(FakeNode owner, long epoch) {}

    final class FakeNode {

        final Address address;
        final Link link;
        private final List<Claim> claims = new ArrayList<>();
        private boolean asking;

        /** Scripts that it has received, and those that it has executed. */
        int received;

        int executed;
        int topologyQueries;
        int commands;
        int evictionPolls;
        int evicted;

        /** Its reply to every script, if not null. */
        @Nullable
        String error;

        /** Its reply to CLUSTER NODES, if not null. */
        @Nullable
        String view;

        /** Replies to EVAL and EVALSHA for the keys of {@link #keyOf}, if not null. */
        @Nullable
        UnaryOperator<List<String>> scripts;

        /** Further lines of {@code INFO}. */
        String replication = "";

        FakeNode(int number) {
            address = FakeNetwork.address(number);
            link = network.add(address, this::reply);
        }

        private List<String> reply(List<String> command) {
            commands++;
            if (scripts != null
                    && command.get(0).startsWith("EVAL")
                    && command.get(3).startsWith("key")) return scripts.apply(command);
            return switch (command.get(0)) {
                case "EVAL" -> {
                    // The heartbeat.
                    link.publish(command.get(3), command.get(4));
                    yield List.of("1", "0", command.get(4));
                }
                case "INFO" -> {
                    if (command.contains("stats")) evictionPolls++;
                    yield List.of("maxmemory_policy:volatile-lru", "evicted_keys:" + evicted, replication);
                }
                case "EVALSHA" -> execute(Slots.of(command.get(3)));
                case "CLUSTER" -> List.of(view != null ? view : topology());
                case "TIME" -> List.of("100", "0");
                case "ASKING" -> {
                    asking = true;
                    yield List.of("OK");
                }
                default -> FakeNetwork.handshake(command, "cluster", "master");
            };
        }

        private List<String> execute(int slot) {
            received++;
            boolean asked = asking;
            asking = false;
            FakeNode owner = claims.get(slot / SLOTS_EACH).owner;
            if (error != null) throw FakeNetwork.error(error);
            if (owner != this && !asked) throw FakeNetwork.error("MOVED " + slot + " " + owner.address);
            executed++;
            return List.of(address.toString());
        }

        private String topology() {
            topologyQueries++;
            return IntStream.range(0, SHARDS)
                    .mapToObj(i -> "id " + claims.get(i).owner.address + "@1 master - 0 0 " + claims.get(i).epoch
                            + " connected " + i * SLOTS_EACH + "-" + ((i + 1) * SLOTS_EACH - 1))
                    .collect(Collectors.joining("\n", "", replicaLine));
        }
    }
}
