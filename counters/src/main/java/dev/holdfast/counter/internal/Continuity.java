package dev.holdfast.counter.internal;

import dev.holdfast.lock.internal.AskedAt;
import dev.holdfast.lock.internal.Gaps;
import dev.holdfast.lock.spi.TimeSource;

/**
 * Notices that this process may have been copied since some moment, with its memory: by a snapshot of its machine, for
 * example. Ids that only one of the copies may use then have to be requested again.
 *
 * <p>A copy is noticed by the clocks, if the wall clock went on while the process did not; otherwise as soon as it is
 * connected, which it has to be anew. Safe for use by many threads.
 */
public final class Continuity {

    private final TimeSource time;
    private final AskedAt begun;
    private final long gaps = Gaps.count();

    /** The wall clock at the last check: the clocks are compared at most once in a millisecond. */
    private volatile long checkedMillis;

    private Continuity(TimeSource time) {
        this.time = time;
        this.begun = AskedAt.now(time);
    }

    /** {@return an object that notices copies made from now on} */
    public static Continuity sinceNow(TimeSource time) {
        return new Continuity(time);
    }

    /** {@return whether the process may have been copied since} */
    public boolean isBroken() {
        if (gaps != Gaps.count()) return true;
        long millis = time.wallMillis();
        if (millis == checkedMillis) return false;
        if (begun.clocksParted(time)) return true;
        checkedMillis = millis;
        return false;
    }
}
