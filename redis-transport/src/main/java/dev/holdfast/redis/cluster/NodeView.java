package dev.holdfast.redis.cluster;

import dev.holdfast.redis.connection.Address;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node sees it, parsed from its reply to CLUSTER NODES.
 *
 * <p>CLUSTER SLOTS would not do: only CLUSTER NODES has the configuration epoch of each primary, which decides
 * between nodes that disagree, and the nodes that are considered failed, which reveal a node on the minority side of
 * a partition.
 */
record NodeView(List<Member> members) {

    /** Nodes with these flags have no valid address yet, or no longer. */
    private static final List<String> FLAGS_WITHOUT_ADDRESS = List.of("handshake", "noaddr");

    /**
     * Parses a reply.
     *
     * @param queriedHost the host of the node that replied, which may not know its own address
     * @throws IllegalArgumentException if the text is no such reply
     */
    static NodeView of(String nodes, String queriedHost) {
        List<Member> members = new ArrayList<>();
        // RESP3 prefixes verbatim text with its format.
        String text = nodes.startsWith("txt:") ? nodes.substring("txt:".length()) : nodes;
        for (String line : text.lines().toList()) {
            Member member = member(line, queriedHost);
            if (member != null) members.add(member);
        }
        if (members.isEmpty()) throw new IllegalArgumentException("no answer to CLUSTER NODES: " + nodes);
        return new NodeView(members);
    }

    /**
     * Whether this node cannot reach a majority of the primaries, so that it will not learn what the majority
     * decides.
     */
    boolean isOfMinority() {
        List<Member> owners = members.stream().filter(Member::ownsSlots).toList();
        long reachable = owners.stream().filter(owner -> !owner.isUnreachable()).count();
        return reachable <= owners.size() / 2;
    }

    /** {@code id host:port@bus,name flags primary ping pong epoch link slot slot-slot [migrating]}. */
    private static @Nullable Member member(String line, String queriedHost) {
        String[] fields = line.split(" ");
        if (fields.length < 8) return null;
        List<String> flags = List.of(fields[2].split(","));
        if (flags.stream().anyMatch(FLAGS_WITHOUT_ADDRESS::contains)) return null;
        List<Range> slots = new ArrayList<>();
        for (int i = 8; i < fields.length; i++) if (!fields[i].startsWith("[")) slots.add(Range.of(fields[i]));
        boolean unreachable = flags.contains("fail") || flags.contains("fail?");
        Address number = number(fields[1], queriedHost);
        return new Member(named(fields[1], number), number, Long.parseLong(fields[6]), unreachable, slots);
    }

    private static Address number(String text, String queriedHost) {
        int bus = text.indexOf('@');
        return Address.of(bus < 0 ? text : text.substring(0, bus), queriedHost);
    }

    private static Address named(String text, Address number) {
        String[] names = text.split(",");
        // A node that announces a host name wants it used, for example because its certificate is issued for the
        // name.
        return names.length < 2 || names[1].isEmpty() || names[1].contains("=")
                ? number
                : new Address(names[1], number.port());
    }

    /**
     * One node of the cluster.
     *
     * @param address with the host name of the node, if it has one
     * @param number with its IP address
     * @param epoch the configuration epoch of its slots: if two nodes claim a slot, the greater epoch wins
     * @param isUnreachable whether the node that replied considers it failed
     * @param slots empty for a replica
     */
    record Member(Address address, Address number, long epoch, boolean isUnreachable, List<Range> slots) {

        boolean ownsSlots() {
            return !slots.isEmpty();
        }
    }

    /** A range of slots, both ends included. */
    record Range(int first, int last) {

        static Range of(String text) {
            int dash = text.indexOf('-');
            int first = Integer.parseInt(dash < 0 ? text : text.substring(0, dash));
            return new Range(first, dash < 0 ? first : Integer.parseInt(text.substring(dash + 1)));
        }
    }
}
