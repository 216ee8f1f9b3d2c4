package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.TimeSource;

/**
 * A timeout for replies that a pause of this process cannot use up. After a GC pause an ordinary timer fires before the
 * replies that arrived meanwhile have been read, and so blames a healthy server.
 *
 * <p>The timeout runs in four steps, each of which starts when the timer of the previous one has fired. So a pause of any
 * length costs one step. Not for deadlines on which safety depends. Thread-safe.
 */
public final class ReplyTimeout {

    private static final int STEPS = 4;

    private final TimerQueue timers;
    private final TimeSource time;
    private final long step;
    private final Runnable expired;
    private final TimerQueue.Timer timer = new TimerQueue.Timer(this::stepEnded);
    private volatile boolean cancelled;

    /** Used by the timer's thread only. */
    private int stepsLeft = STEPS;

    private ReplyTimeout(TimerQueue timers, TimeSource time, long nanos, Runnable expired) {
        this.timers = timers;
        this.time = time;
        this.step = nanos / STEPS;
        this.expired = expired;
    }

    /** Runs {@code expired} on the timer's thread after {@code nanos}, unless the timeout is cancelled. */
    public static ReplyTimeout start(TimerQueue timers, TimeSource time, long nanos, Runnable expired) {
        ReplyTimeout timeout = new ReplyTimeout(timers, time, nanos, expired);
        timeout.beginStep();
        return timeout;
    }

    /** Stops the timeout. Idempotent. */
    public void cancel() {
        cancelled = true;
        timers.cancel(timer);
    }

    private void beginStep() {
        timers.set(timer, time.nanos() + step, 0);
    }

    private void stepEnded() {
        if (cancelled) return;
        if (--stepsLeft > 0) beginStep();
        else expired.run();
    }
}
