package dev.holdfast.redis.cluster;

import dev.holdfast.redis.Slots;
import dev.holdfast.redis.connection.Address;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The owner of each slot, combined from the views of several nodes.
 *
 * @param owners by slot; null for a slot without an owner
 * @param members all nodes in any of the views, replicas included
 * @param numbers the IP addresses of those that have names
 */
record Topology(@Nullable Address[] owners, Set<Address> members, Map<Address, Address> numbers) {

    /**
     * Combines views by the rule of the nodes themselves: the claim with the greatest epoch wins a slot. So the
     * outdated view of a node that was cut off loses against a current one. Views of nodes that see only a minority
     * are ignored if there are others.
     *
     * @param views at least one
     */
    static Topology of(List<NodeView> views) {
        List<NodeView> sound =
                views.stream().filter(view -> !view.isOfMinority()).toList();
        @Nullable Address[] owners = new @Nullable Address[Slots.COUNT];
        long[] epochs = new long[Slots.COUNT];
        Arrays.fill(epochs, -1);
        Set<Address> members = new LinkedHashSet<>();
        Map<Address, Address> numbers = new HashMap<>();
        for (NodeView view : sound.isEmpty() ? views : sound) {
            for (NodeView.Member member : view.members()) {
                members.add(member.address());
                if (!member.number().equals(member.address())) numbers.put(member.address(), member.number());
                for (NodeView.Range slots : member.slots()) claim(owners, epochs, member, slots);
            }
        }
        return new Topology(owners, members, numbers);
    }

    /** All nodes that own slots, ordered by address. */
    Set<Address> primaries() {
        return Arrays.stream(owners)
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(
                        () -> new TreeSet<>(Comparator.comparing(Address::host).thenComparing(Address::port))));
    }

    private static void claim(@Nullable Address[] owners, long[] epochs, NodeView.Member member, NodeView.Range slots) {
        for (int slot = slots.first(); slot <= slots.last(); slot++) {
            if (member.epoch() <= epochs[slot]) continue;
            owners[slot] = member.address();
            epochs[slot] = member.epoch();
        }
    }
}
