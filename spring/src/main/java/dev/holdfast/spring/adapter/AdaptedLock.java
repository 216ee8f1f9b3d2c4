package dev.holdfast.spring.adapter;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.PlainLock;
import java.time.Duration;
import java.util.Optional;

/**
 * The lock behind an adapter.
 *
 * @param plain whether it is the plain lock on the key {@code name}, which the replaced library locks too; else the default
 *     lock of that name
 */
record AdaptedLock(Holdfast holdfast, String name, boolean plain, LeaseOptions options) {

    AdaptedLock withOptions(LeaseOptions other) {
        return new AdaptedLock(holdfast, name, plain, other);
    }

    Lease acquire() throws InterruptedException {
        return plain ? plainLock().acquire() : holdfast.lock(name, options).acquire();
    }

    Lease acquireUninterruptibly() {
        return plain
                ? plainLock().acquireUninterruptibly()
                : holdfast.lock(name, options).acquireUninterruptibly();
    }

    Optional<Lease> tryAcquire() {
        return plain
                ? plainLock().tryAcquire()
                : holdfast.lock(name, options).tryAcquire().map(Lease.class::cast);
    }

    Optional<Lease> tryAcquire(Duration wait) throws InterruptedException {
        return plain
                ? plainLock().tryAcquire(wait)
                : holdfast.lock(name, options).tryAcquire(wait).map(Lease.class::cast);
    }

    private PlainLock plainLock() {
        return holdfast.plainLock(name).withOptions(options);
    }
}
