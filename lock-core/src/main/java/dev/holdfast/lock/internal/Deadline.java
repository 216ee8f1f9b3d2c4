package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;

/**
 * Until when a lease is certain: the time {@linkplain AskedAt before its request was sent} plus its length, less a safety margin
 * of 1 % and 2 ms for clock drift.
 *
 * @param nanos the deadline on the monotonic clock
 * @param lead as {@link AskedAt#lead()}
 * @param slack by how much that lead may grow before it counts as a suspend; the safety margin covers drift up to there
 */
public record Deadline(long nanos, long lead, long slack) {

    private static final long FIXED_MARGIN = Duration.ofMillis(2).toNanos();

    /** {@return whether this deadline is later on the monotonic clock} */
    public boolean isAfter(Deadline other) {
        return nanos - other.nanos > 0;
    }

    /** {@return whether the deadline has passed on the monotonic clock} */
    public boolean isOver(long now) {
        return nanos - now <= 0;
    }

    /** {@return the time that certainly remains, in nanoseconds; zero if the deadline may have passed during a suspend} */
    public long remaining(TimeSource time) {
        return remaining(time, time.nanos());
    }

    /**
     * As {@link #remaining(TimeSource)}, counted from {@code now}, a time that the caller has just read from the monotonic
     * clock. The wall clock is read here, so that a long pause since then counts like a suspend.
     */
    public long remaining(TimeSource time, long now) {
        return Math.max(0, nanos - now - AskedAt.suspended(time, now, lead, slack));
    }

    /**
     * {@return whether the wall clock has run for seconds while the monotonic clock has not} That counts from the request, or
     * from {@code heartbeat} if that is later.
     */
    public boolean wasSuspended(TimeSource time, AskedAt heartbeat) {
        // The wall clock is read first, so that a GC pause between the two readings does not count.
        long leadNow = time.wallMillis() * 1_000_000 - time.nanos();
        return Math.min(leadNow - lead, leadNow - heartbeat.lead()) > Math.max(slack, LeaseHolder.SUSPENSION.toNanos());
    }

    /** {@return the certain part of a lease that was renewed just now} */
    public static Duration certain(Duration lease) {
        return Duration.ofNanos(certain(lease.toNanos()));
    }

    /** {@return the lease of which so many nanoseconds are certain} */
    public static long leaseFor(long certain) {
        return certain + FIXED_MARGIN + (certain + FIXED_MARGIN) / 99;
    }

    /** As {@link #certain(Duration)}, in nanoseconds. */
    public static long certain(long lease) {
        return lease - lease / 100 - FIXED_MARGIN;
    }
}
