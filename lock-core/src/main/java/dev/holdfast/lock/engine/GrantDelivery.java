package dev.holdfast.lock.engine;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.internal.GrantExecutor;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs the continuation of one asynchronous acquisition, which may have to wait for a thread of the {@link GrantExecutor}.
 *
 * <p>Invariant: that wait costs time, never exclusion. A lease is queued only if the watchdog keeps it, and one that is lost in the
 * queue is not handed to the application. Thread-safe.
 */
final class GrantDelivery implements Executor {

    /** Twice the wait behind 20 000 blocked continuations. */
    private static final Duration AMPLE_HOLD = Duration.ofMinutes(1);

    private final Services services;
    private final Executor executor;
    private volatile boolean wasQueued;

    /** Called on the thread that requests the grant. */
    GrantDelivery(Services services, LeaseOptions options) {
        this.services = services;
        boolean mayWait = options.renewal() == LeaseOptions.Renewal.AUTOMATIC
                && options.maximumHold().orElse(AMPLE_HOLD).compareTo(AMPLE_HOLD) >= 0;
        executor = mayWait ? GrantExecutor.forCaller(services.events.callbacks) : services.events.callbacks;
    }

    @Override
    public void execute(Runnable continuation) {
        wasQueued = executor instanceof GrantExecutor shared && shared.isSaturated();
        executor.execute(continuation);
    }

    /** Judged by the deadline: after a JVM pause, a worker may run before the timer that ends the hold. */
    boolean wasLostInQueue(Hold hold) {
        return wasQueued && hold.remaining(services.time) == 0;
    }
}
