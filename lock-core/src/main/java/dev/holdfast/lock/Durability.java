package dev.holdfast.lock;

import dev.holdfast.lock.spi.Check;
import dev.holdfast.lock.spi.Copies;
import java.time.Duration;

/**
 * A durability requirement: to how many replicas, or to disk, a grant must be written before the caller gets its lease.
 * It makes it unlikely that a failover forgets the lock.
 *
 * <pre>{@code
 * LeaseOptions options = LeaseOptions.defaults().withDurability(Durability.replicas(1, Duration.ofMillis(500)));
 * }</pre>
 *
 * <p>Without it, a server answers first and replicates afterwards. If it crashes in between, the promoted replica
 * grants the name to somebody else while the first holder still relies on its lease. With it, an acquisition takes one
 * more round trip, to the replicas and back. If too few of them confirm within the timeout, the grant is given back and
 * the acquisition fails with {@link DurabilityException}; nothing is held then.
 *
 * <p><b>What it does not promise.</b> A failover may promote a replica that has not confirmed; only if all have
 * confirmed is this excluded. Renewals and releases do not wait for replicas: what they change is at most what the end
 * of the lease would change. So a durability makes a lost lock rare, and a {@linkplain LockLease#fencingToken() fencing
 * token} makes it harmless.
 *
 * @param copies how many replicas must confirm, and whether the disk must
 * @param timeout how long that may take: from 1 ms to {@link #MAX_TIMEOUT}, and shorter than the lease
 */
public record Durability(Copies copies, Duration timeout) {

    /** The longest timeout: 1 minute. */
    public static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

    private static final int MOST_REPLICAS = 100;

    /**
     * Checks the ranges, and rounds the timeout down to whole milliseconds.
     *
     * @param copies as for the record
     * @param timeout as for the record
     * @throws IllegalArgumentException if a value is out of its range
     */
    public Durability {
        Check.notNull("copies", copies);
        Check.range("replicas", copies.replicas(), copies.onDisk() ? 0 : 1, MOST_REPLICAS);
        timeout = Duration.ofMillis(Check.duration("timeout", timeout, Duration.ofMillis(1), MAX_TIMEOUT)
                .toMillis());
    }

    /**
     * Requires that this many replicas have the grant in memory (Redis command {@code WAIT}).
     *
     * @param replicas from 1 to 100; choose the number of all replicas if no failover may lose the grant
     * @param timeout from 1 ms to 1 minute, and shorter than the lease
     * @return the requirement, for {@link LeaseOptions#withDurability}
     */
    public static Durability replicas(int replicas, Duration timeout) {
        return new Durability(new Copies(replicas, false), timeout);
    }

    /**
     * Requires that the server, and this many replicas, have synced the grant to their append-only files (Redis command
     * {@code WAITAOF}, from Redis 7.2 on). Servers with {@code appendfsync everysec} sync once a second, so choose a
     * timeout of 2 s or more.
     *
     * @param replicas from 0 to 100; with 0 the grant survives a power failure of the server, but not the loss of its
     *     disk
     * @param timeout from 1 ms to 1 minute, and shorter than the lease
     * @return the requirement, for {@link LeaseOptions#withDurability}
     */
    public static Durability onDisk(int replicas, Duration timeout) {
        return new Durability(new Copies(replicas, true), timeout);
    }
}
