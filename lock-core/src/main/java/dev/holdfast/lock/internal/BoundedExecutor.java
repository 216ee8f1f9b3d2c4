package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Completes asynchronous calls on a bounded number of the library's threads, in FIFO order. Thread-safe.
 *
 * <p>All those threads may be blocked on calls whose completions are still queued. So while no task starts, one more thread
 * is added every 100 ms (thread injection). It takes the newest task first, which is the likeliest to be awaited.
 */
public final class BoundedExecutor implements Executor {

    private static final long CHECK_INTERVAL = Duration.ofMillis(100).toNanos();
    private static final Executor SHARED = new BoundedExecutor(64);

    private final TimeSource time = TimeSource.system();
    private final TimerQueue timers = new TimerQueue(time);
    private final TimerQueue.Timer timer = new TimerQueue.Timer(this::check);
    private final AtomicBoolean checking = new AtomicBoolean();
    private final Deque<Runnable> tasks = new ConcurrentLinkedDeque<>();
    private final EventQueue workers;
    private volatile long lastStart = time.nanos();

    /** Creates an executor that runs so many tasks at a time. */
    public BoundedExecutor(int threads) {
        workers = new EventQueue("a callback", CallbackExecutors.DEFAULT, threads, Integer.MAX_VALUE);
    }

    /** Replaces the default executor by a bounded one that all clients share. An application's executor has its own bounds. */
    public static Executor of(Executor callbacks) {
        return callbacks.equals(CallbackExecutors.DEFAULT) ? SHARED : callbacks;
    }

    @Override
    public void execute(Runnable task) {
        tasks.addLast(task);
        try {
            workers.add(() -> run(tasks.pollFirst()));
            checkLater();
        } catch (RuntimeException | Error e) {
            // The caller runs a rejected task elsewhere, so it must not run here too.
            if (tasks.removeLastOccurrence(task)) throw e;
        }
    }

    private void checkLater() {
        long due = time.nanos() + CHECK_INTERVAL;
        if (workers.hasBacklog() && !tasks.isEmpty() && checking.compareAndSet(false, true)) timers.set(timer, due, 0);
    }

    private void check() {
        checking.set(false);
        checkLater();
        if (time.nanos() - lastStart >= CHECK_INTERVAL / 2) CallbackExecutors.DEFAULT.execute(this::runNewestFirst);
    }

    private void runNewestFirst() {
        while (!tasks.isEmpty()) run(tasks.pollLast());
    }

    private void run(@Nullable Runnable task) {
        if (task == null) return;
        lastStart = time.nanos();
        task.run();
        // The next task must not inherit an interrupt.
        Thread.interrupted();
    }
}
