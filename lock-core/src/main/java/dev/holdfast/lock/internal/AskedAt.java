package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;

/**
 * When a request was sent, on both clocks. A lease counts from then and not from the reply: the process may be paused between
 * the two.
 *
 * <p>The monotonic clock may stop while the machine is suspended, and the wall clock does not. So if the wall clock has gained on
 * it by more than ordinary adjustments, the difference counts as elapsed. Setting the wall clock by hand has the same effect, and
 * no other.
 *
 * @param nanos the monotonic time
 * @param lead how far the wall clock was ahead of it, in nanoseconds
 */
public record AskedAt(long nanos, long lead) {

    private static final long CLOCK_ADJUSTMENT = Duration.ofMillis(50).toNanos();

    /** {@return the present moment} */
    public static AskedAt now(TimeSource time) {
        long nanos = time.nanos();
        return new AskedAt(nanos, leadOf(time, nanos));
    }

    /** {@return the deadline of a lease that was requested then} */
    public Deadline plus(Duration lease) {
        long certain = Deadline.certain(lease.toNanos());
        return new Deadline(nanos + certain, lead, lease.toNanos() - certain + CLOCK_ADJUSTMENT);
    }

    /** {@return how much is certainly left of a lease that was requested then, in nanoseconds; 0 if nothing is} */
    public long left(Duration lease, TimeSource time) {
        return plus(lease).remaining(time);
    }

    /** {@return how long ago that was, in nanoseconds} */
    public long elapsed(TimeSource time) {
        long now = time.nanos();
        return now - nanos + suspended(time, now, lead, CLOCK_ADJUSTMENT);
    }

    /** {@return whether one of the clocks has gone further since than the other, by more than ordinary adjustments} */
    public boolean clocksParted(TimeSource time) {
        return Math.abs(leadOf(time, time.nanos()) - lead) > CLOCK_ADJUSTMENT;
    }

    /** For how long the machine may have been suspended since the wall clock had this lead. */
    static long suspended(TimeSource time, long now, long lead, long slack) {
        long slept = leadOf(time, now) - lead;
        return slept > slack ? slept : 0;
    }

    private static long leadOf(TimeSource time, long nanos) {
        return time.wallMillis() * 1_000_000 - nanos;
    }
}
