package dev.holdfast.lock.engine;

import dev.holdfast.lock.internal.GraceWait;

/**
 * The clock by which one call times out. It stands still during the pause after a promotion, so that the pause fails no call.
 *
 * <p>Invariant: no time is taken off twice, however often a pause is reported. One thread at a time stops it; any may read it.
 */
final class CallClock {

    final long startedAt;
    private volatile long stoppedFor;
    private volatile long runsFrom;

    CallClock(long startedAt) {
        this.startedAt = startedAt;
        this.runsFrom = startedAt;
    }

    /** Takes off the part of this pause that falls into the call, including what is past or still to come. */
    void stopDuring(GraceWait pause) {
        long length = Math.min(pause.end() - pause.start(), pause.end() - runsFrom);
        if (length <= 0) return;
        long total = stoppedFor + length;
        stoppedFor = total;
        runsFrom = pause.end();
    }

    /** The sum of the pauses, in nanoseconds. */
    long stoppedFor() {
        return stoppedFor;
    }

    /** The end of the last pause, or the start of the call. */
    long runsFrom() {
        return runsFrom;
    }
}
