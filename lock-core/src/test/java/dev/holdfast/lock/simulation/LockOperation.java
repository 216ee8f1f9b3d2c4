package dev.holdfast.lock.simulation;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.MultiLock;
import dev.holdfast.lock.PlainLock;
import dev.holdfast.lock.spi.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** One way to acquire something from the product, and to convert it. */
final class LockOperation {

    final RequestTarget target;

    final LeaseOptions options;

    private final Supplier<CompletableFuture<Lease>> acquire;
    private final Supplier<CompletableFuture<Lease>> attempt;
    private final Function<Duration, CompletableFuture<Lease>> attemptFor;
    private final DistributedReadWriteLock sides;

    private <L extends Lease> LockOperation(
            RequestTarget target,
            LeaseOptions options,
            Supplier<CompletionStage<L>> acquire,
            Supplier<CompletionStage<Optional<L>>> attempt,
            Function<Duration, CompletionStage<Optional<L>>> attemptFor,
            DistributedReadWriteLock sides) {
        this.target = target;
        this.options = options;
        this.acquire = () -> plain(acquire.get(), lease -> lease);
        this.attempt = () -> plain(attempt.get(), lease -> lease.orElse(null));
        this.attemptFor = wait -> plain(attemptFor.apply(wait), lease -> lease.orElse(null));
        this.sides = sides;
    }

    static LockOperation to(DistributedLock lock) {
        return to(lock, RequestTarget.one(Kind.LOCK, lock.name()), null);
    }

    static LockOperation to(PlainLock lock) {
        RequestTarget target = RequestTarget.one(Kind.LOCK, lock.key());
        return new LockOperation(
                target, lock.options(), lock::acquireAsync, lock::tryAcquireAsync, lock::tryAcquireAsync, null);
    }

    static LockOperation to(MultiLock locks) {
        RequestTarget target = new RequestTarget(Kind.LOCK, locks.names(), 1);
        return new LockOperation(
                target, locks.options(), locks::acquireAsync, locks::tryAcquireAsync, locks::tryAcquireAsync, null);
    }

    static LockOperation to(DistributedReadWriteLock lock, boolean write) {
        RequestTarget target = RequestTarget.one(write ? Kind.WRITE : Kind.READ, lock.name());
        return to(write ? lock.writeLock() : lock.readLock(), target, lock);
    }

    private static LockOperation to(DistributedLock lock, RequestTarget target, DistributedReadWriteLock sides) {
        return new LockOperation(
                target, lock.options(), lock::acquireAsync, lock::tryAcquireAsync, lock::tryAcquireAsync, sides);
    }

    static LockOperation to(DistributedSemaphore semaphore, int permits) {
        RequestTarget target = new RequestTarget(Kind.SEMAPHORE, List.of(semaphore.name()), permits);
        return new LockOperation(
                target,
                semaphore.options(),
                () -> semaphore.acquireAsync(permits),
                () -> semaphore.tryAcquireAsync(permits),
                wait -> semaphore.tryAcquireAsync(permits, wait),
                null);
    }

    CompletableFuture<Lease> acquire() {
        return acquire.get();
    }

    /** Null if the name was busy. */
    CompletableFuture<Lease> attempt() {
        return attempt.get();
    }

    /** Null if the name was busy for as long as {@code wait}. */
    CompletableFuture<Lease> attempt(Duration wait) {
        return attemptFor.apply(wait);
    }

    boolean canTurn() {
        return sides != null;
    }

    /** Downgrades a writer or upgrades a reader. Null if an upgrade is not possible. */
    CompletableFuture<Lease> turn(SimulatedRequest held) {
        LockLease lease = (LockLease) held.lease;
        return held.target.kind() == Kind.WRITE
                ? plain(sides.downgradeAsync(lease), other -> other)
                : plain(sides.tryUpgradeAsync(lease), other -> other.orElse(null));
    }

    private static <T> CompletableFuture<Lease> plain(CompletionStage<T> stage, Function<T, Lease> form) {
        CompletableFuture<Lease> plain = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> {
            if (failure != null) plain.completeExceptionally(failure);
            else plain.complete(form.apply(value));
        });
        plain.whenComplete((lease, failure) -> {
            if (plain.isCancelled()) stage.toCompletableFuture().cancel(true);
        });
        return plain;
    }
}
