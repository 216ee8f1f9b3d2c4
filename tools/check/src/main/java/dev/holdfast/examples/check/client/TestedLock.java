package dev.holdfast.examples.check.client;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LockLease;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the test needs of a lock. */
interface TestedLock {

    /**
     * A lock that was acquired.
     *
     * @param isHeld what its lease says
     * @param whenLost tells of a loss, with the cause
     * @param release returns the outcome
     */
    record Held(long token, BooleanSupplier isHeld, Consumer<Consumer<String>> whenLost, Supplier<String> release) {}

    /** Waits for the lock. */
    Held acquire() throws InterruptedException;

    /** A lock of this library. */
    static TestedLock of(DistributedLock lock) {
        return () -> {
            LockLease lease = lock.acquire();
            return new Held(
                    lease.fencingToken(),
                    lease::isHeld,
                    told -> lease.whenLost().thenAccept(cause -> told.accept(cause.name())),
                    () -> lease.release().name());
        };
    }
}
