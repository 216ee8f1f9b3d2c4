package dev.holdfast.counter;

import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices that this process was paused, as by a GC, from a timer that fires late. The timer runs only while calls are queued.
 * Thread-safe.
 */
final class PauseDetector {

    private final TimeSource time;
    private final long interval;
    private final BooleanSupplier needed;
    private final AtomicReference<@Nullable Tick> tick = new AtomicReference<>();
    private volatile long resumedAt;

    /**
     * Creates a detector whose timer does not run yet.
     *
     * @param interval of the timer, in nanoseconds; a timer that is late by as much shows a pause
     * @param needed whether the timer has to keep running
     */
    PauseDetector(TimeSource time, long interval, BooleanSupplier needed) {
        this.time = time;
        this.interval = interval;
        this.needed = needed;
        this.resumedAt = time.nanos();
    }

    /** Starts the timer unless it runs. */
    void watch() {
        if (tick.get() != null) return;
        Tick next = new Tick(time.nanos() + interval);
        if (tick.compareAndSet(null, next)) next.timer = time.schedule(interval, next);
    }

    /** Stops the timer if it is not needed. */
    void stopIfIdle() {
        Tick current = tick.get();
        if (current != null && !needed.getAsBoolean()) {
            current.timer.close();
            current.run();
        }
    }

    /** When the last pause ended. After a pause, a reply may be read before the timer fires: then that is now. */
    long resumedAt(long now) {
        Tick current = tick.get();
        return current != null && now - current.due >= interval ? now : resumedAt;
    }

    private final class Tick implements Runnable {

        private final long due;
        private volatile Subscription timer = () -> {};

        Tick(long due) {
            this.due = due;
        }

        @Override
        public void run() {
            long now = time.nanos();
            if (now - due >= interval) resumedAt = now;
            if (tick.compareAndSet(this, null) && needed.getAsBoolean()) watch();
        }
    }
}
