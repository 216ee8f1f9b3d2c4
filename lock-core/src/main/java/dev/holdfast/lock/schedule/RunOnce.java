package dev.holdfast.lock.schedule;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Interruptible;
import dev.holdfast.lock.internal.WarningThrottle;
import dev.holdfast.lock.schedule.RunOutcome.Kind;
import dev.holdfast.lock.spi.Check;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a scheduled job on one node only: of several nodes that start the job at about the same time, one runs it and
 * the others skip it.
 *
 * <p>A node skips at once if another one has the lock. The lock stays taken from the start of a run until its end, and
 * at least until the <em>minimum hold</em> after its start is over. That holds whether the run succeeds, throws or ends
 * because its node crashes. While the run lasts, the lease is renewed, up to the <em>maximum hold</em> if there is one.
 * These times are measured by the server's clock. {@linkplain dev.holdfast.lock.schedule The package description}
 * explains how to choose the minimum hold. Use the lock's name for nothing but this job.
 *
 * <p>Immutable and safe for use by many threads. A node that starts the job again while it still runs there also skips
 * it.
 */
public final class RunOnce {

    private static final System.Logger LOG = AsyncLog.of(RunOnce.class.getName());

    private final DistributedLock lock;
    private final boolean interruptOnLoss;
    private final WarningThrottle skippedRuns = new WarningThrottle();

    private RunOnce(DistributedLock lock, LeaseOptions options) {
        if (options.minimumHold().isZero())
            throw new IllegalArgumentException("minimumHold is required, but is " + options.minimumHold() + " for '"
                    + lock.name() + "': set it above the clock skew of the nodes plus the longest delay of a trigger,"
                    + " and below the job's interval");
        interruptOnLoss = options.interruptOnLoss();
        // This class sends the interrupt itself: it also reaches tasks on an executor, and never the work that follows
        // them.
        this.lock = lock.withOptions(options.withInterruptOnLoss(false));
    }

    /**
     * Creates one with the options of the lock.
     *
     * @param lock its options must have a {@linkplain LeaseOptions#withMinimumHold minimum hold}
     * @return an object to be kept and used for each run
     * @throws IllegalArgumentException if they have no minimum hold
     */
    public static RunOnce on(DistributedLock lock) {
        return builder(lock).build();
    }

    /**
     * {@return a builder that starts with the options of the lock}
     *
     * @param lock all nodes have to use the same name
     */
    public static Builder builder(DistributedLock lock) {
        return new Builder(Check.notNull("lock", lock));
    }

    /** {@return the name of the lock} */
    public String name() {
        return lock.name();
    }

    /**
     * Runs the task on this thread, unless another node has the lock. Normally blocks for one round trip before the run and one
     * after it. An outage adds retries. After a failover the call can {@linkplain dev.holdfast.lock.Locks.Builder#gracePeriod pause} for
     * 3 s, and skips the run as soon as another node holds the lock or has taken it meanwhile. With a grace period that you set,
     * it skips the run in the same cases, when that period ends.
     *
     * <p>To notice a write that a fence gate has rejected, catch {@link LeaseLostException} as well as
     * {@code StaleTokenException}. After a loss, the first replaces the second.
     *
     * @param <T> the type of the result
     * @param <X> the checked exception that the task may throw
     * @param task runs on this thread
     * @return whether the task ran, and its result
     * @throws X if the task throws it
     * @throws LeaseLostException if the task failed after its lease had been lost; the task's exception is suppressed
     *     in this one. If that is the caller's {@link InterruptedException}, the thread's interrupt flag is set
     * @throws dev.holdfast.lock.BackendUnavailableException if the store could not be asked; the task has not run
     * @throws dev.holdfast.lock.OutcomeUnknownException if the store did not answer; the task has not run
     */
    public <T extends @Nullable Object, X extends Exception> RunOutcome<T> tryRun(Task<T, X> task) throws X {
        Check.notNull("task", task);
        Optional<LockLease> lease = lock.tryAcquire();
        return lease.isEmpty() ? RunOutcome.skipped() : run(lease.get(), task);
    }

    /**
     * As {@link #tryRun}, but without blocking, and with the task on an executor. The executor is not used if another
     * node has the lock. The stage fails with what {@code tryRun} throws. It also fails with {@link LeaseLostException}
     * if the lease had ended before the executor started the task; the task has not run then.
     *
     * <p>At shutdown, stop the trigger before the executor. A task that the executor rejects or drops still uses up the
     * minimum hold, so the other nodes skip that run. The stage of a dropped task never completes.
     *
     * @param <T> the type of the result
     * @param executor runs the task for as long as it takes
     * @param task runs on the executor
     * @return a stage with what {@code tryRun} returns
     */
    public <T extends @Nullable Object> CompletionStage<RunOutcome<T>> tryRunAsync(
            Executor executor, Task<T, ? extends Exception> task) {
        Check.notNull("executor", executor);
        Check.notNull("task", task);
        CompletableFuture<RunOutcome<T>> result = new CompletableFuture<>();
        lock.tryAcquireAsync().whenComplete((lease, failure) -> {
            if (failure != null) result.completeExceptionally(failure);
            else if (lease.isEmpty()) result.complete(RunOutcome.skipped());
            else runOn(executor, lease.get(), task, result);
        });
        return result.minimalCompletionStage();
    }

    /**
     * Wraps the task for a scheduler, such as {@link java.util.concurrent.ScheduledExecutorService}. Each execution
     * skips the task if another node has the lock.
     *
     * <p>If the store cannot be asked, a warning is logged at most once a minute. Nothing is thrown, because an
     * exception would end a fixed-rate schedule. A run whose lease was lost is logged as a warning too. Exceptions of
     * the task itself are thrown, so catch them for a {@code ScheduledExecutorService}: it would end the schedule
     * without logging anything. If the lease was lost meanwhile, they are only logged.
     *
     * @param task the job
     * @return runs the job if no other node does, and throws only what the job throws, or {@link IllegalStateException}
     *     once the client is closed
     */
    public Runnable asRunnable(Runnable task) {
        Check.notNull("task", task);
        return () -> {
            boolean[] started = new boolean[1];
            try {
                RunOutcome<@Nullable Void> outcome = tryRun(lease -> {
                    started[0] = true;
                    task.run();
                    return null;
                });
                if (outcome.kind() == Kind.LOST)
                    LOG.log(Level.WARNING, "the lease of '" + name() + "' was lost while its task ran");
            } catch (LeaseLostException e) {
                LOG.log(Level.WARNING, "the lease of '" + name() + "' was lost and its task failed", e);
            } catch (HoldfastException e) {
                if (started[0]) throw e;
                if (skippedRuns.tryAcquire(TimeSource.system().nanos()))
                    LOG.log(
                            Level.WARNING,
                            "'" + name() + "' was not run: Redis is unavailable, or refused the command."
                                    + " Further skipped runs are not logged for a minute",
                            e);
            }
        };
    }

    private <T extends @Nullable Object> void runOn(
            Executor executor,
            LockLease lease,
            Task<T, ? extends Exception> task,
            CompletableFuture<RunOutcome<T>> result) {
        try {
            executor.execute(() -> {
                try {
                    result.complete(run(lease, task));
                } catch (Throwable e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (Throwable e) {
            lease.releaseAsync();
            result.completeExceptionally(e);
        }
    }

    private <T extends @Nullable Object, X extends Exception> RunOutcome<T> run(LockLease lease, Task<T, X> task)
            throws X {
        if (!lease.isHeld()) {
            lease.release();
            throw new LeaseLostException("the lease of '" + name() + "' was over before its task began");
        }
        Interruptible work = new Interruptible();
        if (interruptOnLoss) lease.whenLost().thenRun(work::interrupt);
        T value;
        try {
            value = work.run(() -> task.run(lease));
        } catch (Throwable failure) {
            if (releaseWasHeld(lease)) throw failure;
            LeaseLostException lost =
                    new LeaseLostException("the lease of '" + name() + "' was lost, and its task failed");
            lost.addSuppressed(failure);
            if (failure instanceof InterruptedException && !work.hasInterrupted())
                Thread.currentThread().interrupt();
            throw lost;
        }
        return RunOutcome.finished(releaseWasHeld(lease), value);
    }

    /** Releases the lease, and returns whether it was held until then. */
    private static boolean releaseWasHeld(LockLease lease) {
        ReleaseOutcome outcome = lease.release();
        return outcome == ReleaseOutcome.RELEASED || outcome == ReleaseOutcome.UNKNOWN;
    }

    /** The settings of a {@link RunOnce}. Not safe for use by many threads. */
    public static final class Builder {

        private final DistributedLock lock;
        private LeaseOptions options;

        private Builder(DistributedLock lock) {
            this.lock = lock;
            this.options = lock.options();
        }

        /**
         * Sets the minimum hold: for how long after its start a run keeps other nodes from running the job, by the
         * server's clock. Required, unless the lock's options have one.
         *
         * @param minimumHold longer than zero, at most 365 days and at most the maximum hold
         * @return this builder
         */
        public Builder minimumHold(Duration minimumHold) {
            options = options.withMinimumHold(Check.duration("minimumHold", minimumHold, Check.MAX_WAIT));
            return this;
        }

        /**
         * Sets the maximum hold: after that time the lease is no longer renewed, and is lost one lease duration later.
         * Default: as the lock's options say, normally no limit.
         *
         * @param maximumHold longer than zero, at most 365 days, and at least the minimum hold
         * @return this builder
         */
        public Builder maximumHold(Duration maximumHold) {
            options = options.withMaximumHold(maximumHold);
            return this;
        }

        /**
         * Sets the lease duration: for how long the lock stays taken after its node has crashed, if the minimum hold is
         * over by then.
         *
         * @param lease from 10 ms to 24 h
         * @return this builder
         */
        public Builder lease(Duration lease) {
            options = options.withDuration(lease);
            return this;
        }

        /**
         * Sets whether the thread that runs the task is interrupted when the lease is lost. Default: as the lock's
         * options say.
         *
         * @param interruptOnLoss true to interrupt it
         * @return this builder
         */
        public Builder interruptOnLoss(boolean interruptOnLoss) {
            options = options.withInterruptOnLoss(interruptOnLoss);
            return this;
        }

        /**
         * Creates the {@link RunOnce}. No I/O.
         *
         * @return an object to be kept and used for each run
         * @throws IllegalArgumentException if there is no minimum hold
         */
        public RunOnce build() {
            return new RunOnce(lock, options);
        }
    }
}
