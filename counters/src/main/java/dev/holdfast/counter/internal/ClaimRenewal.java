package dev.holdfast.counter.internal;

import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Renews a claim in the store, three times per lease, until the claim is lost or {@link #end} is called.
 *
 * <p>An outage does not end the loop: the renewal is retried after about a tenth of the lease. Any other failure does, as that
 * of a closed client.
 */
public final class ClaimRenewal {

    private static final int RENEWALS_PER_LEASE = 3;

    private final TimeSource time;
    private final long interval;
    private final Supplier<CompletionStage<Boolean>> renewal;
    private volatile boolean ended;
    private volatile Subscription timer = () -> {};

    private ClaimRenewal(TimeSource time, long interval, Supplier<CompletionStage<Boolean>> renewal) {
        this.time = time;
        this.interval = interval;
        this.renewal = renewal;
    }

    /**
     * Sets the timer for the first renewal.
     *
     * @param left how much of the lease is certainly left, in nanoseconds
     * @param renewal renews the claim once; false if the claim is lost
     */
    public static ClaimRenewal start(
            TimeSource time, Duration lease, long left, Supplier<CompletionStage<Boolean>> renewal) {
        ClaimRenewal loop = new ClaimRenewal(time, lease.toNanos() / RENEWALS_PER_LEASE, renewal);
        loop.schedule(Math.min(loop.interval, left / 2));
        return loop;
    }

    private void schedule(long delay) {
        timer = time.schedule(delay, this::renew);
        // end() may have closed the timer before this one.
        if (ended) timer.close();
    }

    private void renew() {
        if (ended) return;
        long sent = time.nanos();
        renewal.get().whenComplete((held, failure) -> {
            boolean goesOn = failure == null ? held : Failures.isOutage(Futures.cause(failure));
            if (!goesOn || ended) return;
            // The store's lease counts from the request, however late the reply is.
            schedule(failure == null ? Math.max(0, sent + interval - time.nanos()) : interval / 3);
        });
    }

    /** Stops renewing. A renewal that was already sent may still reach the store. */
    public void end() {
        ended = true;
        timer.close();
    }
}
