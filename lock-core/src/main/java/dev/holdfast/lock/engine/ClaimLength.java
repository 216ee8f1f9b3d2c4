package dev.holdfast.lock.engine;

import java.time.Duration;

/**
 * Chooses the claim: the TTL of a grant that another client's release makes, until the waiter has confirmed it.
 *
 * <p>If that waiter is paused, everybody else waits for the claim to expire. So a claim is short. It has to cover one round
 * trip: the pub/sub notification, and the request that confirms the grant. A waiter that confirms too late loses its turn
 * and nothing else, since it never uses an unconfirmed grant.
 *
 * <p>The round trip is the shorter of the last two. One slow reply is a GC pause or a cold JVM rather than a slow network, and
 * so are slow replies to requests that were in flight together.
 *
 * <p>Thread-safe: of two replies at one moment, one may not be counted.
 */
final class ClaimLength {

    private static final long LONGEST = Duration.ofSeconds(3).toNanos();

    private static final int ROUND_TRIPS = 2;

    /** Growth of a claim that expired although it covered the round trip, as when only notifications are slow. */
    private static final int BACKOFF = 4;

    /** Only tests change it. */
    volatile Duration shortest = Duration.ofMillis(50);

    private volatile long lastReply;
    private volatile long lastRoundTrip;
    private volatile long roundTrip;

    ClaimLength(long now) {
        lastReply = now;
    }

    /** Records a reply; both times are in nanoseconds on the monotonic clock. */
    void replied(long sent, long now) {
        long latest = now - sent;
        boolean overlaps = sent - lastReply < 0;
        roundTrip = Math.min(latest, overlaps ? roundTrip : lastRoundTrip);
        lastRoundTrip = latest;
        lastReply = now;
    }

    /** The claim of a new waiter, in whole milliseconds and no longer than its lease. */
    Duration within(Duration lease) {
        return atLeast(0, lease);
    }

    /**
     * The claim of a waiter that has confirmed too late. The first miss may be a pause, which is no reason to delay the others
     * for longer next time.
     *
     * @param misses how many claims have expired during this wait, including the last one
     */
    Duration afterMiss(Duration expired, int misses, Duration lease) {
        return atLeast(misses > 1 ? expired.toNanos() * BACKOFF : 0, lease);
    }

    private Duration atLeast(long nanos, Duration lease) {
        long wanted = Math.min(LONGEST, Math.max(nanos, roundTrip * ROUND_TRIPS));
        // The usual claim is one shared object: a client may hold thousands of locks.
        Duration claim = wanted <= shortest.toNanos() ? shortest : Duration.ofMillis(wanted / 1_000_000);
        return claim.compareTo(lease) < 0 ? claim : lease;
    }
}
