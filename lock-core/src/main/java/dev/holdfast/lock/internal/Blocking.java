package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Waits for futures. This is the only place where the library blocks a thread of its caller.
 *
 * <p>{@link CompletableFuture#get} and {@code join} are not suitable: while they wait, they run other asynchronous tasks
 * of the common pool on the same stack. Such a task runs inside whatever the waiting thread has locked, and may wait for
 * that very lock. This class only parks.
 *
 * <p>If the thread is a worker of a fork/join pool, the pool is notified and replaces it while it waits. So a lock holder
 * that needs the pool makes progress, even if all other workers wait for that holder. If the pool cannot have more
 * threads, the worker waits all the same.
 */
public final class Blocking {

    private Blocking() {}

    /**
     * Waits for the result. An interrupt does not end the wait; the thread's interrupt flag is restored afterwards.
     *
     * @throws CompletionException if the stage failed, with the cause; see {@link CompletableFuture#join}
     */
    public static <T extends @Nullable Object> T join(CompletableFuture<T> stage) {
        if (!stage.isDone()) new Waiter(stage, false, null).await();
        return stage.join();
    }

    /**
     * As {@link #join}, but an interrupt ends the wait. A stage that is complete returns at once, even if the thread is
     * interrupted.
     */
    public static <T extends @Nullable Object> T interruptibly(CompletableFuture<T> stage) throws InterruptedException {
        if (!stage.isDone() && !new Waiter(stage, true, null).await()) throw new InterruptedException();
        return stage.join();
    }

    /** Waits as {@link #join} does, but no longer than {@code longest}. Returns whether the stage is complete. */
    public static boolean atMost(Duration longest, CompletableFuture<?> stage) {
        return stage.isDone() || new Waiter(stage, false, longest).await();
    }

    /** Whether the thread waits here for a stage that is not complete yet. */
    public static boolean isWaiting(Thread thread) {
        return LockSupport.getBlocker(thread) instanceof Waiter waiter && !waiter.stage.isDone();
    }

    /**
     * A thread that runs only when a scheduler lets it, so that a test can repeat the order in which threads went on.
     */
    public interface ScheduledThread {

        /** Blocks until the stage is complete, or this thread is interrupted, and the scheduler lets it go on. */
        void awaitTurn(CompletableFuture<?> stage);

        /** A number from 0 to below {@code bound} that is the same in each repetition, for pauses between retries. */
        long random(long bound);
    }

    /** The result of a stage that is known to be complete. Throws as {@link #join} does. */
    public static <T extends @Nullable Object> T result(CompletableFuture<T> complete) {
        if (!complete.isDone()) throw new IllegalStateException("not complete: " + complete);
        return complete.join();
    }

    /** One thread that waits for one stage. Only that thread uses the fields, except {@code thread}. */
    private static final class Waiter
            implements BiFunction<@Nullable Object, @Nullable Throwable, @Nullable Void>, ForkJoinPool.ManagedBlocker {

        private final CompletableFuture<?> stage;
        private final boolean interruptible;
        private final boolean timed;
        private final long end;

        /** Null when the wait is over. The stage may refer to this object for long after that. */
        private volatile @Nullable Thread thread = Thread.currentThread();

        private boolean interrupted;
        private boolean parked;

        Waiter(CompletableFuture<?> stage, boolean interruptible, @Nullable Duration longest) {
            this.stage = stage;
            this.interruptible = interruptible;
            this.timed = longest != null;
            this.end = longest == null ? 0 : now() + longest.toNanos();
        }

        /** Returns whether the stage is complete; if not, an interrupt or the timeout has ended the wait. */
        boolean await() {
            // An ordinary thread serves nobody else.
            if (Thread.currentThread().getClass() != Thread.class) SharedThreads.waits(Thread.currentThread());
            // Not whenComplete, which creates an additional exception for each stage that fails.
            stage.handle(this);
            boolean complete = false;
            try {
                if (Thread.currentThread() instanceof ForkJoinWorkerThread) blockWorker();
                else block();
                complete = stage.isDone();
                return complete;
            } finally {
                thread = null;
                if (interrupted && (complete || !interruptible))
                    Thread.currentThread().interrupt();
            }
        }

        private void blockWorker() {
            try {
                ForkJoinPool.managedBlock(this);
                return;
            } catch (InterruptedException e) {
                // The pool is being shut down, and does not replace its workers any more.
            } catch (RuntimeException | Error e) {
                // Before the thread has parked, the failure is about its replacement: the pool may not start another
                // thread, or the machine has none left.
                if (parked) throw e;
            }
            block();
        }

        @Override
        public boolean block() {
            parked = true;
            while (!isReleasable()) {
                if (timed) LockSupport.parkNanos(this, end - now());
                else if (Thread.currentThread() instanceof ScheduledThread scheduled) scheduled.awaitTurn(stage);
                else LockSupport.park(this);
            }
            return true;
        }

        @Override
        public boolean isReleasable() {
            if (stage.isDone()) return true;
            // The flag is cleared even if an interrupt does not end the wait: an interrupted thread does not park.
            if (Thread.interrupted()) interrupted = true;
            return (interrupted && interruptible) || (timed && end - now() <= 0);
        }

        /** Called when the stage is complete. */
        @Override
        public @Nullable Void apply(@Nullable Object value, @Nullable Throwable failure) {
            Thread waiting = thread;
            if (waiting != null) LockSupport.unpark(waiting);
            return null;
        }

        private static long now() {
            return TimeSource.system().nanos();
        }
    }
}
