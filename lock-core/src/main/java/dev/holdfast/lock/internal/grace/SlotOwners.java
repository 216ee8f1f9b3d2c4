package dev.holdfast.lock.internal.grace;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The cluster node that has last reported each slot as its own. A new node id alone does not show whose data the node should have.
 *
 * <p>Not thread-safe.
 */
final class SlotOwners {

    private static final int SLOTS = 16_384;

    private final Map<String, BitSet> byNode = new HashMap<>();

    /** A copy of each node's slots. The empty node has those that no node has reported, which outside a cluster are all. */
    Map<String, BitSet> copy() {
        Map<String, BitSet> copy = new HashMap<>();
        BitSet unreported = new BitSet();
        unreported.set(0, SLOTS);
        byNode.forEach((node, slots) -> {
            copy.put(node, (BitSet) slots.clone());
            unreported.andNot(slots);
        });
        copy.put("", unreported);
        return Map.copyOf(copy);
    }

    /** The nodes that had any of these slots. */
    List<String> ownersOf(BitSet slots) {
        return byNode.keySet().stream()
                .filter(node -> slotsOf(node).intersects(slots))
                .toList();
    }

    /**
     * Records a report. A slot that the node has given away stays with it until its new owner reports.
     *
     * @return the nodes that have left the cluster without slots, and are forgotten
     */
    List<String> assign(String node, Shard shard) {
        if (shard.liveNodes().isEmpty()) return List.of();
        byNode.values().forEach(slots -> slots.andNot(shard.slots()));
        slotsOf(node).or(shard.slots());
        List<String> gone = byNode.keySet().stream()
                .filter(other -> slotsOf(other).isEmpty() && !shard.liveNodes().contains(other))
                .toList();
        gone.forEach(byNode::remove);
        return gone;
    }

    private BitSet slotsOf(String node) {
        return byNode.computeIfAbsent(node, absent -> new BitSet());
    }
}
