package dev.holdfast.spring.adapter;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LeaseOptions.Renewal;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.EngineLease;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A manual lease with the TTL that its holder named, and may change later.
 *
 * <p>Redis ends it, and nothing renews it. But a lease's duration is fixed, from 1 s to 24 h. So a timer emulates any other
 * TTL: a shorter one by a release, a longer one by renewals, of which the last is sent one duration before the end.
 */
final class LimitedLease {

    /** Shorter ones could be over before the answer that grants them. */
    private static final Duration SHORTEST = Duration.ofSeconds(1);

    private static final Duration LONGEST = LeaseOptions.MAX_DURATION;

    private static final TimeSource TIME = TimeSource.system();

    private final Lease lease;
    private final long duration;

    /** Guards the fields below. Nothing blocks while it is held. */
    private final ReentrantLock mutex = new ReentrantLock();

    private long end;
    private long renewedAt;
    private boolean ended;
    private Subscription timer = () -> {};

    private LimitedLease(Lease lease, long duration, long acquiredAt, Duration limit) {
        this.lease = lease;
        this.duration = duration;
        renewedAt = acquiredAt;
        end = acquiredAt + limit.toNanos();
        schedule();
    }

    /** How a lock is acquired: with or without waiting. */
    interface Acquiring<X extends Exception> {
        Optional<Lease> from(AdaptedLock lock) throws X;
    }

    /**
     * Acquires the lock for a limited time.
     *
     * @param lock the duration and the renewal of its options are replaced
     * @param limit longer than zero, at most 365 days
     */
    static <X extends Exception> Optional<LimitedLease> acquire(
            AdaptedLock lock, Duration limit, Acquiring<X> acquiring) throws X {
        Duration duration = limit.compareTo(LONGEST) > 0 ? LONGEST : limit;
        if (duration.compareTo(SHORTEST) < 0) duration = SHORTEST;
        LeaseOptions limited = lock.options().withRenewal(Renewal.MANUAL).withDuration(duration);
        long nanos = duration.toNanos();
        return acquiring
                .from(lock.withOptions(limited))
                .map(lease -> new LimitedLease(lease, nanos, TIME.nanos(), limit));
    }

    Lease lease() {
        return lease;
    }

    boolean isHeld() {
        return remaining().compareTo(Duration.ZERO) > 0 && !EngineLease.hasEnded(lease);
    }

    /** The time until the end; zero or negative after it. */
    Duration remaining() {
        mutex.lock();
        try {
            return ended ? Duration.ZERO : Duration.ofNanos(end - TIME.nanos());
        } finally {
            mutex.unlock();
        }
    }

    /**
     * Moves the end to {@code limit} from now. Blocks for a round trip if the lease would end sooner.
     *
     * @return false if the lease had ended already
     */
    boolean extend(Duration limit) {
        if (!isHeld()) return false;
        long now = TIME.nanos();
        boolean renews = lease.remaining().compareTo(limit) < 0;
        try {
            if (renews) lease.renew();
        } catch (LeaseLostException e) {
            return false;
        }
        mutex.lock();
        try {
            if (ended) return false;
            if (renews) renewedAt = now;
            end = now + limit.toNanos();
            schedule();
            return true;
        } finally {
            mutex.unlock();
        }
    }

    /** Blocks for a round trip. {@link ReleaseOutcome#EXPIRED} if the end had come before. */
    ReleaseOutcome release() {
        boolean late = stop();
        ReleaseOutcome outcome = lease.release();
        return late && outcome == ReleaseOutcome.RELEASED ? ReleaseOutcome.EXPIRED : outcome;
    }

    /** Blocks for a round trip. The name stays taken for this time from now, and is free at once if it is zero. */
    void releaseAfter(Duration rest) {
        stop();
        if (lease instanceof EngineLease keeping) keeping.releaseAfter(rest);
        else lease.release();
    }

    /** Returns whether the lease had ended already. */
    private boolean stop() {
        mutex.lock();
        try {
            boolean before = ended;
            ended = true;
            timer.close();
            return before;
        } finally {
            mutex.unlock();
        }
    }

    /** Sets the timer for the next renewal or for the end, whichever is needed. */
    private void schedule() {
        timer.close();
        if (ended) return;
        long now = TIME.nanos();
        long expiry = renewedAt + duration;
        if (expiry - end >= 0) {
            timer = TIME.schedule(Math.max(0, end - now), this::end);
        } else {
            // The last renewal is not sent sooner, as the name would then be free before the end.
            long next = Math.min(renewedAt + duration / 3, end - duration);
            timer = TIME.schedule(Math.max(0, next - now), this::renew);
        }
    }

    private void end() {
        stop();
        lease.releaseAsync();
    }

    private void renew() {
        long sent = TIME.nanos();
        lease.renewAsync().whenComplete((renewed, failure) -> {
            mutex.lock();
            try {
                if (ended) return;
                if (failure == null) {
                    renewedAt = Math.max(renewedAt, sent);
                    schedule();
                } else if (!EngineLease.hasEnded(lease)) {
                    timer = TIME.schedule(duration / 10, this::renew);
                } else {
                    ended = true;
                }
            } finally {
                mutex.unlock();
            }
        });
    }
}
