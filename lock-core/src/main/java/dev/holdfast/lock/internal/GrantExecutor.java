package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs the continuations of grants in FIFO order. Thread-safe.
 *
 * <p>Only a fixed number of workers start at once, because the submitter is an I/O thread, which reads no replies while it
 * starts threads. But a queued grant keeps its lock taken. So while the oldest has waited for a second, extra workers are added
 * at a growing rate (thread injection): about 25 t² in t seconds.
 */
public final class GrantExecutor implements Executor {

    private static final long CHECK_INTERVAL = Duration.ofMillis(100).toNanos();
    private static final long TOLERATED_WAIT = Duration.ofSeconds(1).toNanos();

    /** Extra workers outlive the backlog, or a steady load would build it up again. */
    private static final long KEEP_ALIVE = Duration.ofSeconds(1).toNanos();

    private static final Executor SHARED = new GrantExecutor(256, CallbackExecutors.DEFAULT, TimeSource.system());

    private record Grant(Runnable continuation, long queuedAt) {}

    private final BlockingQueue<Grant> queue = new LinkedBlockingQueue<>();
    private final Semaphore freeWorkers;
    private final Executor threads;
    private final TimeSource time;
    private final TimerQueue timers;
    private final TimerQueue.Timer timer = new TimerQueue.Timer(this::check);
    private final AtomicBoolean checking = new AtomicBoolean();

    /** Consecutive checks that found an overdue grant. Confined to the timer. */
    private int overdueChecks;

    GrantExecutor(int workers, Executor threads, TimeSource time) {
        this.freeWorkers = new Semaphore(workers);
        this.threads = threads;
        this.time = time;
        this.timers = new TimerQueue(time);
    }

    /**
     * Returns the executor for a grant that the current thread requests. A callback may block on its own request, so that grant
     * is never queued. An application's executor has its own bounds.
     */
    public static Executor forCaller(Executor callbacks) {
        return callbacks.equals(CallbackExecutors.DEFAULT) && !CallbackExecutors.isCallbackThread()
                ? SHARED
                : callbacks;
    }

    /** {@return whether a grant would have to wait for a worker now} */
    public boolean isSaturated() {
        return freeWorkers.availablePermits() == 0;
    }

    @Override
    public void execute(Runnable continuation) {
        Grant grant = new Grant(continuation, time.nanos());
        queue.add(grant);
        boolean startsWorker = freeWorkers.tryAcquire();
        try {
            if (startsWorker) threads.execute(this::work);
            else checkLater();
        } catch (RuntimeException | Error e) {
            if (startsWorker) freeWorkers.release();
            // The caller runs a rejected task elsewhere, so it must not run here too.
            if (queue.remove(grant)) throw e;
        }
    }

    private void checkLater() {
        long due = time.nanos() + CHECK_INTERVAL;
        if (!queue.isEmpty() && checking.compareAndSet(false, true)) timers.set(timer, due, 0);
    }

    private void check() {
        checking.set(false);
        checkLater();
        overdueChecks = isOverdue() ? overdueChecks + 1 : 0;
        int extra = (overdueChecks + 1) / 2;
        // The timer thread renews leases, so it starts only one thread, which starts the others.
        if (extra > 0) threads.execute(() -> addWorkers(extra));
    }

    private boolean isOverdue() {
        Grant oldest = queue.peek();
        return oldest != null && time.nanos() - oldest.queuedAt() >= TOLERATED_WAIT;
    }

    private void addWorkers(int count) {
        for (int i = 0; i < count && isOverdue(); i++) threads.execute(() -> drain(KEEP_ALIVE));
    }

    private void work() {
        do {
            try {
                drain(0);
            } finally {
                freeWorkers.release();
            }
        } while (!queue.isEmpty() && freeWorkers.tryAcquire());
    }

    private void drain(long keepAlive) {
        for (Grant grant = next(keepAlive); grant != null; grant = next(keepAlive))
            grant.continuation().run();
    }

    private @Nullable Grant next(long timeout) {
        while (true) {
            try {
                return queue.poll(timeout, TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                // Meant for the previous continuation. The next one must not inherit it.
            }
        }
    }
}
