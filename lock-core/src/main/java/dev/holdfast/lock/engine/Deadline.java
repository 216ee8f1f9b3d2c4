package dev.holdfast.lock.engine;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;

/**
 * Until when a lease is certain. It counts from the time <em>before</em> the request was sent, and is the length of the
 * lease less 1 % and 2 ms, because clocks run at different rates.
 *
 * <p>Suspended machines: the monotonic clock may stand still during a suspend, but the wall clock does not. If the wall
 * clock has gained on the monotonic clock since the request, by more than ordinary adjustments, the difference counts as
 * elapsed until the next renewal confirms the lease. Setting the wall clock by hand has the same effect and no other: the
 * monotonic clock and the store decide who holds the lock.
 *
 * @param nanos the deadline on the monotonic clock
 * @param lead how far the wall clock was ahead of the monotonic clock when the request was sent, in nanoseconds
 * @param slack by how much that lead may grow before it counts as a suspend, in nanoseconds
 */
record Deadline(long nanos, long lead, long slack) {

    private static final long FIXED_MARGIN = Duration.ofMillis(2).toNanos();
    private static final long CLOCK_ADJUSTMENT = Duration.ofMillis(50).toNanos();

    /** When a request was sent, on both clocks. */
    record Sent(long nanos, long lead) {

        static Sent now(TimeSource time) {
            long nanos = time.nanos();
            return new Sent(nanos, leadOf(time, nanos));
        }

        Deadline plus(Duration lease) {
            long length = lease.toNanos();
            long certain = certain(length);
            return new Deadline(nanos + certain, lead, length - certain + CLOCK_ADJUSTMENT);
        }
    }

    boolean isAfter(Deadline other) {
        return nanos - other.nanos > 0;
    }

    /** Whether the deadline has passed on the monotonic clock. */
    boolean isOver(long now) {
        return nanos - now <= 0;
    }

    /**
     * The time that certainly remains, in nanoseconds; zero if the deadline has passed, or may have passed during a
     * suspend.
     */
    long remaining(TimeSource time) {
        return remaining(time, time.nanos());
    }

    /**
     * As {@link #remaining(TimeSource)}, counted from {@code now}, a time that the caller has just read from the monotonic
     * clock. The wall clock is read here, so that a long pause since then counts like a suspend.
     */
    long remaining(TimeSource time, long now) {
        long slept = leadOf(time, now) - lead;
        return Math.max(0, nanos - now - (slept > slack ? slept : 0));
    }

    /** The certain part of a lease that was renewed just now. */
    static Duration certain(Duration lease) {
        return Duration.ofNanos(certain(lease.toNanos()));
    }

    /** As {@link #certain(Duration)}, in nanoseconds. */
    static long certain(long lease) {
        return lease - lease / 100 - FIXED_MARGIN;
    }

    private static long leadOf(TimeSource time, long nanos) {
        return time.wallMillis() * 1_000_000 - nanos;
    }
}
