package dev.holdfast.counter.rate;

import dev.holdfast.counter.spi.RateStore.Taken;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Futures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Permits that were taken from a {@link RateLimiter}, for a call that may turn out not to be needed. Give them back at
 * most once, and only if the call was not made.
 *
 * <p>Returned permits are reused first, but {@link Decision#remaining()} and {@link RateLimiter#availablePermits()} may not count them.
 *
 * <p>Redis records returned permits in a list of up to 1 000 entries, and merges permits that were taken consecutively into one entry.
 * When the list is full, further returned permits count as used. Each {@link RateLimiter#take} and {@link #giveBack()} rewrites that
 * list, which takes milliseconds when the list is full. So take a permit only when you are about to use it.
 */
public final class TakenPermits {

    private final RateLimiter limiter;
    private final long permits;
    private final Taken taken;
    private final AtomicBoolean returned = new AtomicBoolean();

    private TakenPermits(RateLimiter limiter, long permits, Taken taken) {
        this.limiter = limiter;
        this.permits = permits;
        this.taken = taken;
    }

    /** Empty if the call was not admitted. */
    static Optional<TakenPermits> of(RateLimiter limiter, long permits, Admission admission) {
        return Optional.ofNullable(admission.taken()).map(taken -> new TakenPermits(limiter, permits, taken));
    }

    /** {@return how many} */
    public long permits() {
        return permits;
    }

    /**
     * Gives the permits back: the next caller can have them. Sent once; if it fails, the permits come back with time, as
     * if they had been used. After a {@linkplain RateLimiter#reset() reset}, this may free a later caller's permits.
     *
     * @return false if they have come back already, or if another rate has been used on the name since; they are then refilled
     *     with time
     */
    public boolean giveBack() {
        return limiter.steps().await(giveBackOnce());
    }

    /**
     * As {@link #giveBack}, without blocking.
     *
     * @return a stage that completes with what {@code giveBack} returns
     */
    public CompletionStage<Boolean> giveBackAsync() {
        return limiter.steps().async(giveBackOnce());
    }

    /** Another caller may have the permits by now, so only a request that was certainly not executed may be repeated. */
    private CompletionStage<Boolean> giveBackOnce() {
        if (returned.getAndSet(true)) return CompletableFuture.completedFuture(false);
        return limiter.giveBack(taken).whenComplete((given, failure) -> {
            if (failure != null && Futures.cause(failure) instanceof BackendUnavailableException) returned.set(false);
        });
    }

    @Override
    public String toString() {
        return permits + " permits of " + limiter;
    }
}
