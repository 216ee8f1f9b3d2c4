package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;

/** Repeats a task on the timer's thread until it is closed. Jitter keeps the clients of a fleet from running it together. */
public final class PeriodicTask implements Subscription {

    private final TimeSource time;
    private final long shortest;
    private final long longest;
    private final Runnable task;
    private volatile Subscription next = () -> {};
    private volatile boolean closed;

    private PeriodicTask(TimeSource time, long shortest, long longest, Runnable task) {
        this.time = time;
        this.shortest = shortest;
        this.longest = longest;
        this.task = task;
    }

    /** Starts the task, which must not block. Before each run is a pause between the two bounds, in nanoseconds. */
    public static Subscription start(TimeSource time, long shortest, long longest, Runnable task) {
        PeriodicTask periodic = new PeriodicTask(time, shortest, longest, task);
        periodic.schedule();
        return periodic;
    }

    private void schedule() {
        next = time.schedule(Randomness.jitter(time).nextLong(shortest, longest), this::run);
        if (closed) next.close();
    }

    private void run() {
        if (closed) return;
        // First, so that a task that throws runs again.
        schedule();
        task.run();
    }

    @Override
    public void close() {
        closed = true;
        next.close();
    }
}
