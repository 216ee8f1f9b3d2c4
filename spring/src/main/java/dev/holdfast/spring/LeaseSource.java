package dev.holdfast.spring;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.MultiLock;
import dev.holdfast.lock.SemaphoreSizeException;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.MultiLockAccess;
import dev.holdfast.lock.spi.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lock, several locks, or a semaphore of which one permit is acquired.
 *
 * @param async acquires without blocking, within a timeout; cancelling the stage's future ends the wait
 * @param awaited the name that the acquisition is waiting for; several locks are acquired one after the other
 */
record LeaseSource(
        Blocking blocking,
        Function<Duration, CompletionStage<? extends Optional<? extends Lease>>> async,
        Supplier<Subject> awaited) {

    /** The longest wait that the library takes. One type of stage for all waits lets a cancellation reach the queue. */
    static final Duration FOREVER = Duration.ofDays(365);

    /** A blocking acquisition. */
    interface Blocking {
        /** Waits indefinitely if {@code wait} is null, and tries once if it is zero. */
        Optional<? extends Lease> acquire(@Nullable Duration wait) throws InterruptedException;
    }

    /** The locks with these names, all or none. */
    static LeaseSource locks(Holdfast holdfast, List<String> names, LeaseOptions options) {
        if (names.size() > 1) {
            AtomicReference<Subject> awaited = new AtomicReference<>(Subject.lock(names.get(0)));
            MultiLock locks = MultiLockAccess.get()
                    .reporting(holdfast.all(names.toArray(String[]::new)).withOptions(options), awaited::set);
            return new LeaseSource(
                    wait -> wait == null ? Optional.of(locks.acquire()) : locks.tryAcquire(wait),
                    locks::tryAcquireAsync,
                    awaited::get);
        }
        DistributedLock lock = holdfast.lock(names.get(0), options);
        return new LeaseSource(
                wait -> {
                    if (wait == null) return Optional.of(lock.acquire());
                    return wait.isZero() ? lock.tryAcquire() : lock.tryAcquire(wait);
                },
                lock::tryAcquireAsync,
                () -> Subject.lock(names.get(0)));
    }

    /**
     * One permit of a semaphore.
     *
     * @param sizes gives the semaphore the size that it has to have
     */
    static LeaseSource permit(DistributedSemaphore semaphore, SemaphoreSizes sizes) {
        Blocking once = wait -> {
            if (wait == null) return Optional.of(semaphore.acquire());
            return wait.isZero() ? semaphore.tryAcquire() : semaphore.tryAcquire(wait);
        };
        return new LeaseSource(
                wait -> {
                    boolean known = sizes.isSet(semaphore);
                    if (!known) sizes.set(semaphore, wait);
                    try {
                        return once.acquire(wait);
                    } catch (SemaphoreSizeException e) {
                        // The server has lost its data since then, or forgotten the name.
                        if (!known) throw e;
                        sizes.set(semaphore, wait);
                        return once.acquire(wait);
                    }
                },
                wait -> sizes.acquireAsync(semaphore, wait),
                () -> new Subject(Kind.SEMAPHORE, semaphore.name()));
    }
}
