package dev.holdfast.testing;

import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/**
 * The clock and timer of one process in a {@link Race}. While the process is paused, as by a long garbage collection, the
 * clock goes on, and what is due waits. Used by one thread at a time.
 */
final class ProcessClock implements TimeSource, Randomness.Seeded {

    private final TestClock clock;
    private final boolean mayPause;
    private final List<Runnable> deferred = new ArrayList<>();
    private volatile CompletableFuture<?> resumed = CompletableFuture.completedFuture(true);

    /** @param mayPause false for the test itself */
    ProcessClock(TestClock clock, boolean mayPause) {
        this.clock = clock;
        this.mayPause = mayPause;
    }

    boolean mayPause() {
        return mayPause;
    }

    @Override
    public RandomGenerator random() {
        return clock.random();
    }

    @Override
    public long nanos() {
        return clock.nanos();
    }

    @Override
    public long wallMillis() {
        return clock.wallMillis();
    }

    @Override
    public Subscription schedule(long delayNanos, Runnable task) {
        AtomicBoolean open = new AtomicBoolean(true);
        Runnable once = () -> {
            if (open.getAndSet(false)) task.run();
        };
        Subscription scheduled = clock.schedule(delayNanos, () -> {
            if (isPaused()) deferred.add(once);
            else once.run();
        });
        return () -> {
            open.set(false);
            scheduled.close();
        };
    }

    void pause(Duration duration) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        resumed = end;
        clock.schedule(duration.toNanos(), () -> {
            end.complete(true);
            List<Runnable> due = List.copyOf(deferred);
            deferred.clear();
            due.forEach(Runnable::run);
        });
    }

    boolean isPaused() {
        return !resumed.isDone();
    }

    /** Complete unless the process is paused. */
    CompletableFuture<?> resumed() {
        return resumed;
    }
}
