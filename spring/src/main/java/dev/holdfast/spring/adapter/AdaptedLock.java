package dev.holdfast.spring.adapter;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.PlainLock;
import dev.holdfast.lock.internal.ElectionLock;
import dev.holdfast.lock.internal.EngineLease;
import dev.holdfast.lock.spi.Check;
import java.time.Duration;
import java.util.Optional;

/**
 * The lock behind an adapter.
 *
 * @param plain whether it is the plain lock on the key {@code name}, which the replaced library locks too; else the default
 *     lock of that name
 */
record AdaptedLock(Holdfast holdfast, String name, boolean plain, LeaseOptions options) {

    /** A shorter lease could expire before the reply that grants it. */
    private static final Duration SHORTEST_GRANT = Duration.ofSeconds(1);

    /** How a lock is acquired: with or without waiting. */
    interface Acquiring<X extends Exception> {
        Optional<Lease> from(AdaptedLock lock) throws X;
    }

    /** Acquires the lock with this TTL, which nothing renews. A TTL below 1 s or above 24 h takes a second round trip. */
    <X extends Exception> Optional<Lease> acquireFor(Duration ttl, Acquiring<X> acquiring) throws X {
        Duration granted = clamp(ttl, SHORTEST_GRANT, LeaseOptions.MAX_DURATION);
        LeaseOptions manual = options.withRenewal(LeaseOptions.Renewal.MANUAL).withDuration(granted);
        Optional<Lease> lease = acquiring.from(new AdaptedLock(holdfast, name, plain, manual));
        try {
            return lease.filter(held -> granted.equals(ttl) || setTtl(held, ttl));
        } catch (RuntimeException e) {
            lease.ifPresent(Lease::close);
            throw e;
        }
    }

    /** Lets a lease from {@link #acquireFor} expire after this time from now. Returns false if it has expired already. */
    static boolean setTtl(Lease lease, Duration ttl) {
        try {
            ((EngineLease) lease).expireAfter(clamp(ttl, Duration.ofMillis(1), Check.MAX_WAIT));
            return true;
        } catch (LeaseLostException e) {
            return false;
        }
    }

    private static Duration clamp(Duration time, Duration least, Duration most) {
        if (time.compareTo(least) < 0) return least;
        return time.compareTo(most) > 0 ? most : time;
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

    Optional<Lease> campaign(Duration wait) throws InterruptedException {
        return ((ElectionLock) (plain ? plainLock() : holdfast.lock(name, options))).campaign(wait);
    }

    private PlainLock plainLock() {
        return holdfast.plainLock(name).withOptions(options);
    }
}
