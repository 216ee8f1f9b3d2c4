package dev.holdfast.counter.memory;

import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.util.Set;

/** The clock of one store and its open timers, which end when the store is closed. */
final class StoreTimer implements TimeSource {

    private final TimeSource time;
    private final Set<Timer> open = PinnedMap.newSet();
    private volatile boolean closed;

    StoreTimer(TimeSource time) {
        this.time = time;
    }

    private final class Timer implements Subscription {

        private final Runnable task;
        private volatile Subscription scheduled = () -> {};

        Timer(Runnable task) {
            this.task = task;
        }

        void fire() {
            open.remove(this);
            task.run();
        }

        @Override
        public void close() {
            open.remove(this);
            scheduled.close();
        }
    }

    @Override
    public long nanos() {
        return time.nanos();
    }

    @Override
    public long wallMillis() {
        return time.wallMillis();
    }

    @Override
    public Subscription schedule(long delayNanos, Runnable task) {
        Timer timer = new Timer(task);
        open.add(timer);
        timer.scheduled = time.schedule(delayNanos, timer::fire);
        if (closed) timer.close();
        return timer;
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        open.forEach(Timer::close);
    }
}
