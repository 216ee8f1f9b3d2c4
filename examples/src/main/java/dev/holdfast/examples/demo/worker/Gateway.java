package dev.holdfast.examples.demo.worker;

import dev.holdfast.examples.demo.worker.FromWorker.PermitAcquired;
import dev.holdfast.examples.demo.worker.FromWorker.PermitReleased;
import dev.holdfast.examples.demo.worker.FromWorker.PermitRequested;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.rig.ParentJvm;
import java.util.concurrent.TimeUnit;

/**
 * One thread's client of a simulated payment gateway. A semaphore limits the calls. The thread calls at intervals and not
 * per order, so that the contention is similar on slow and fast machines.
 */
public final class Gateway {

    /** The name of the semaphore, after the prefix of the run. */
    public static final String NAME = "payments";

    /** The limit of concurrent calls, from all workers together. */
    public static final int PERMITS = 2;

    private static final long CALL_MILLIS = 60;
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private final TimeSource time = TimeSource.system();
    private final DistributedSemaphore semaphore;
    private final ParentJvm coordinator;
    private long due = time.nanos();

    Gateway(DistributedSemaphore semaphore, ParentJvm coordinator) {
        this.semaphore = semaphore;
        this.coordinator = coordinator;
    }

    void callIfDue(int thread) throws InterruptedException {
        long requested = time.nanos();
        if (requested - due < 0) return;
        coordinator.send(new PermitRequested(thread, requested));
        try (PermitLease permit = semaphore.acquire()) {
            long at = time.nanos();
            long until = at + permit.remaining().toNanos();
            coordinator.send(new PermitAcquired(thread, requested, at, until));
            TimeUnit.MILLISECONDS.sleep(CALL_MILLIS);
            coordinator.send(new PermitReleased(thread, time.nanos(), permit.isHeld()));
        }
        due = time.nanos() + INTERVAL_NANOS;
    }
}
