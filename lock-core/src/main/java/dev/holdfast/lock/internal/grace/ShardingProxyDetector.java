package dev.holdfast.lock.internal.grace;

import dev.holdfast.lock.internal.grace.KnownServers.Identity;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells a failover from several servers behind one connection. A proxy may hide one failover, but it does not bring back a replaced
 * primary, or hide two failovers within a second. Not thread-safe.
 */
final class ShardingProxyDetector {

    private static final long BETWEEN_FAILOVERS = Duration.ofSeconds(1).toNanos();

    /** The ids of the servers that were replaced since the last reconnect. */
    private final Set<String> replaced = new HashSet<>();

    private long replacedAt;

    /** A cluster has a connection for each node, so its nodes do not count. */
    void replaced(Identity former, long now) {
        if (!former.node().isEmpty()) return;
        replaced.add(former.id());
        replacedAt = now;
    }

    void reconnected() {
        replaced.clear();
    }

    boolean detects(Identity known, Identity found, long now) {
        if (replaced.isEmpty() || known.runId().equals(found.runId())) return false;
        return replaced.contains(found.id()) || now - replacedAt < BETWEEN_FAILOVERS;
    }
}
