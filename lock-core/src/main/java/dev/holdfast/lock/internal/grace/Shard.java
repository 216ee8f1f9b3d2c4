package dev.holdfast.lock.internal.grace;

import java.util.BitSet;
import java.util.Set;

/**
 * What a cluster node reports of its place in the cluster.
 *
 * @param slots its own; not changed by anybody
 * @param liveNodes the ids of the nodes that it knows and that have not failed
 */
public record Shard(BitSet slots, Set<String> liveNodes) {

    /** For a server outside a cluster. */
    public static final Shard NONE = new Shard(new BitSet(), Set.of());
}
