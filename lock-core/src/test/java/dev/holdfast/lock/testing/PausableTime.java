package dev.holdfast.lock.testing;

import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/** The clock and timer of a process that can be paused, as by a GC pause. For tests with one thread. */
public final class PausableTime implements TimeSource, Randomness.Seeded {

    private final VirtualTime time;
    private final Queue<Runnable> overdue = new ArrayDeque<>();
    private boolean paused;

    /** Creates the time of one process in a world that runs on {@code time}. */
    public PausableTime(VirtualTime time) {
        this.time = time;
    }

    /** Advances the world while no timer of this process fires, and then fires those that are overdue. */
    public void pause(Duration duration) {
        paused = true;
        time.advance(duration);
        paused = false;
        while (!overdue.isEmpty()) overdue.remove().run();
    }

    @Override
    public RandomGenerator random() {
        return time.random();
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
        AtomicBoolean cancelled = new AtomicBoolean();
        Subscription timer = time.schedule(delayNanos, () -> {
            if (!paused) task.run();
            else
                overdue.add(() -> {
                    if (!cancelled.get()) task.run();
                });
        });
        return () -> {
            cancelled.set(true);
            timer.close();
        };
    }
}
