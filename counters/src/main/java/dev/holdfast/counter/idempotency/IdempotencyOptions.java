package dev.holdfast.counter.idempotency;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.lock.spi.Check;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Options of an {@link IdempotencyGuard}. Immutable; each {@code with} method returns a changed copy. */
public final class IdempotencyOptions {

    /** The shortest lease of a claim: 100 ms. */
    public static final Duration MIN_LEASE = Duration.ofMillis(100);

    /** The longest lease of a claim: 24 h. */
    public static final Duration MAX_LEASE = Duration.ofHours(24);

    private static final IdempotencyOptions DEFAULTS =
            new IdempotencyOptions(Duration.ofHours(24), Duration.ofSeconds(30), Duration.ofMinutes(1), null);

    private final Duration ttl;
    private final Duration lease;
    private final Duration waitLimit;
    private final @Nullable Duration maximumWork;

    private IdempotencyOptions(Duration ttl, Duration lease, Duration waitLimit, @Nullable Duration maximumWork) {
        this.ttl = ttl;
        this.lease = lease;
        this.waitLimit = waitLimit;
        this.maximumWork = maximumWork;
    }

    /**
     * {@return the defaults: results are stored for 24 h, a claim expires after 30 s without renewal, callers wait up to
     * 1 min for others, and work may take as long as it likes}
     */
    public static IdempotencyOptions defaults() {
        return DEFAULTS;
    }

    /**
     * How long a result is stored, by the store's clock. After that the work is done again.
     *
     * @param ttl from 1 ms to {@link AtomicCounter#MAX_EXPIRY}, rounded down to milliseconds
     * @return a copy with this setting
     */
    public IdempotencyOptions withTtl(Duration ttl) {
        Check.duration("ttl", ttl, Duration.ofMillis(1), AtomicCounter.MAX_EXPIRY);
        return new IdempotencyOptions(Duration.ofMillis(ttl.toMillis()), lease, waitLimit, maximumWork);
    }

    /**
     * The lease of a claim: if its JVM does not renew it for this long, it expires and another caller does the work. It
     * is renewed three times per lease while the work continues. Should be well above the longest pause of a JVM, and
     * the longest outage of the store.
     *
     * @param lease from {@link #MIN_LEASE} to {@link #MAX_LEASE}, rounded down to milliseconds
     * @return a copy with this setting
     */
    public IdempotencyOptions withLease(Duration lease) {
        Check.duration("lease", lease, MIN_LEASE, MAX_LEASE);
        return new IdempotencyOptions(ttl, Duration.ofMillis(lease.toMillis()), waitLimit, maximumWork);
    }

    /**
     * How long a caller waits while another one does the work.
     *
     * @param limit from zero, not to wait at all, to 365 days
     * @return a copy with this setting
     */
    public IdempotencyOptions withWaitLimit(Duration limit) {
        if (!Check.notNull("limit", limit).isZero()) Check.duration("limit", limit, Check.MAX_WAIT);
        return new IdempotencyOptions(ttl, lease, limit, maximumWork);
    }

    /**
     * How long work may take. After that its claim is no longer renewed, ends one lease later, and the next caller in
     * any JVM does the work, at the same time as the first one if that is still at it. Protects the others from work that hangs. By
     * default there is no limit; work that has taken 5 minutes is logged.
     *
     * <p>Work that always takes longer than this maximum plus the lease runs again for each caller, even within one JVM.
     *
     * @param longest longer than zero, at most 365 days; well above what the work ever takes
     * @return a copy with this setting
     */
    public IdempotencyOptions withMaximumWork(Duration longest) {
        return new IdempotencyOptions(ttl, lease, waitLimit, Check.duration("longest", longest, Check.MAX_WAIT));
    }

    /** {@return how long a result is stored} */
    public Duration ttl() {
        return ttl;
    }

    /** {@return the lease of a claim} */
    public Duration lease() {
        return lease;
    }

    /** {@return how long a caller waits while another one does the work} */
    public Duration waitLimit() {
        return waitLimit;
    }

    /** {@return how long work may take; empty if there is no limit} */
    public Optional<Duration> maximumWork() {
        return Optional.ofNullable(maximumWork);
    }

    @Override
    public String toString() {
        return "IdempotencyOptions[ttl=" + ttl + ", lease=" + lease + ", waitLimit=" + waitLimit
                + (maximumWork == null ? "" : ", maximumWork=" + maximumWork) + ']';
    }
}
