package dev.holdfast.lock.engine;

import dev.holdfast.lock.internal.TimerQueue;
import org.jspecify.annotations.Nullable;

/**
 * The period in which a lease may stay with its client between two holds.
 *
 * <p>Invariant: it ends at a fixed time, however often the lease is reused, and for good once another client wants the name.
 *
 * <p>Used under the resource's mutex only.
 */
final class Retention {

    private final TimerQueue timers;
    private final long end;
    private boolean wanted;
    private TimerQueue.@Nullable Timer timer;

    Retention(TimerQueue timers, long end) {
        this.timers = timers;
        this.end = end;
    }

    boolean lasts(long now) {
        return !wanted && now - end < 0;
    }

    void wanted() {
        wanted = true;
    }

    /** Runs the task at the end of the period. Only the first call counts. */
    void atEnd(Runnable task) {
        if (timer == null) timer = timers.at(end, task);
    }

    void cancel() {
        timers.cancel(timer);
    }
}
