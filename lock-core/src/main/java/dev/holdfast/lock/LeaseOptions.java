package dev.holdfast.lock;

import dev.holdfast.lock.spi.Check;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The options of a lease: its duration, who renews it, and its limits. Immutable; each {@code with...} method returns a
 * changed copy.
 *
 * <p>Start from {@link #defaults()}: a lease of 30 s that the client renews automatically for as long as it is held.
 */
public final class LeaseOptions {

    /** The shortest lease duration: 10 ms. */
    public static final Duration MIN_DURATION = Duration.ofMillis(10);

    /** The longest lease duration: 24 h. */
    public static final Duration MAX_DURATION = Duration.ofHours(24);

    /** Who renews a lease. */
    public enum Renewal {
        /**
         * The client renews the lease after every third of its duration, until it is released or reaches its maximum
         * hold.
         */
        AUTOMATIC,
        /** The holder renews the lease, with {@link Lease#renew()} or {@link Lease#ensureRemaining(Duration)}. */
        MANUAL
    }

    private static final LeaseOptions DEFAULTS = new LeaseOptions(
            Duration.ofSeconds(30), Renewal.AUTOMATIC, Duration.ZERO, null, false, null, Duration.ZERO);

    private final Duration duration;
    private final Renewal renewal;
    private final Duration minimumHold;
    private final @Nullable Duration maximumHold;
    private final boolean interruptOnLoss;
    private final @Nullable Durability durability;
    private final Duration retention;

    private LeaseOptions(
            Duration duration,
            Renewal renewal,
            Duration minimumHold,
            @Nullable Duration maximumHold,
            boolean interruptOnLoss,
            @Nullable Durability durability,
            Duration retention) {
        this.duration = duration;
        this.renewal = renewal;
        this.minimumHold = minimumHold;
        this.maximumHold = maximumHold;
        this.interruptOnLoss = interruptOnLoss;
        this.durability = durability;
        this.retention = retention;
    }

    /**
     * {@return the defaults: 30 s, {@link Renewal#AUTOMATIC}, no minimum hold, no maximum hold, no interrupt on loss, no
     * durability, no retention}
     */
    public static LeaseOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Sets the lease duration: for how long the name stays taken after its holder has crashed. Rounded down to whole
     * milliseconds.
     *
     * <p>A short duration frees the name of a crashed holder sooner; a long one survives longer pauses and outages.
     *
     * <p>An acquisition returns a lease of this duration, less the request's round trip. In three cases only half of the duration
     * is certain to remain: after a hand-over inside the JVM, for a {@linkplain #withRetention retained} lock, and for the locks
     * that a {@link MultiLock} acquired before it had to wait.
     *
     * @param duration from {@link #MIN_DURATION} to {@link #MAX_DURATION}, and longer than the timeout of the
     *     durability if there is one
     * @return the changed options
     */
    public LeaseOptions withDuration(Duration duration) {
        Duration checked = Check.duration("duration", duration, MIN_DURATION, MAX_DURATION);
        checkRoom(checked, durability, "duration", checked);
        return new LeaseOptions(
                Duration.ofMillis(checked.toMillis()),
                renewal,
                minimumHold,
                maximumHold,
                interruptOnLoss,
                durability,
                retention);
    }

    /**
     * Sets who renews the lease. Default: {@link Renewal#AUTOMATIC}.
     *
     * @param renewal the client or the holder
     * @return the changed options
     */
    public LeaseOptions withRenewal(Renewal renewal) {
        return new LeaseOptions(
                duration,
                Check.notNull("renewal", renewal),
                minimumHold,
                maximumHold,
                interruptOnLoss,
                durability,
                retention);
    }

    /**
     * Sets a minimum hold: a time for which the name stays taken even if the lease is released sooner. It is counted
     * from the grant by the server's clock. Until it is over nobody else gets the name, not in this client either. If a try has
     * waited out the {@linkplain Locks.Builder#gracePeriod default pause} after a failover, that time counts as part of the hold.
     *
     * <p>For the holder, the lease still ends with its release. If the holder crashes, the name stays taken until the
     * lease expires or the minimum hold is over, whichever is later.
     *
     * <p>Use it for work that must not be repeated by nodes that come a little late, such as a scheduled job on several
     * nodes whose clocks differ slightly; see {@link dev.holdfast.lock.schedule.RunOnce}. Rounded up to whole
     * milliseconds.
     *
     * @param minimumHold zero (the default) for none; at most 365 days, and at most the {@linkplain #maximumHold()
     *     maximum hold} if there is one
     * @return the changed options
     */
    public LeaseOptions withMinimumHold(Duration minimumHold) {
        Duration checked = checkedMinimum(minimumHold);
        checkOrder(checked, maximumHold, "minimumHold", checked);
        checkAlone(checked, retention, "minimumHold", checked);
        return new LeaseOptions(duration, renewal, checked, maximumHold, interruptOnLoss, durability, retention);
    }

    /**
     * Sets a maximum hold: a time after which the lease can no longer be renewed, neither by the client nor by its
     * holder. So the lease is lost one lease duration later at the latest. Protects the others from a holder that is
     * alive but stuck. Default: no limit.
     *
     * @param maximumHold longer than zero, at most 365 days, and at least the {@linkplain #minimumHold() minimum hold}
     * @return the changed options
     */
    public LeaseOptions withMaximumHold(Duration maximumHold) {
        Duration checked = Check.duration("maximumHold", maximumHold, Check.MAX_WAIT);
        checkOrder(minimumHold, checked, "maximumHold", checked);
        return new LeaseOptions(duration, renewal, minimumHold, checked, interruptOnLoss, durability, retention);
    }

    /**
     * Sets whether the thread that acquired the lease with a blocking method is interrupted when the lease is lost
     * before its release. Default: false.
     *
     * @param interruptOnLoss whether to interrupt it
     * @return the changed options
     */
    public LeaseOptions withInterruptOnLoss(boolean interruptOnLoss) {
        return new LeaseOptions(duration, renewal, minimumHold, maximumHold, interruptOnLoss, durability, retention);
    }

    /**
     * Sets a durability: the caller gets the lease only when the grant has been confirmed by that many replicas, or on
     * disk. Default: none.
     *
     * <p>This adds one round trip to each grant by the store; a lease that another caller of this client passes on
     * costs none. Several locks acquired together are then taken one after the other. If an upgrade from read to write
     * is not confirmed, the hold ends.
     *
     * <p>The lock, semaphore or read/write lock that gets these options throws {@link UnsupportedOperationException} if
     * its store cannot confirm this: a store in memory, a quorum, or for disks a server before Redis 7.2.
     *
     * @param durability its timeout must be shorter than the lease duration
     * @return the changed options
     */
    public LeaseOptions withDurability(Durability durability) {
        Durability checked = Check.notNull("durability", durability);
        checkRoom(duration, checked, "durability", checked.timeout());
        return new LeaseOptions(duration, renewal, minimumHold, maximumHold, interruptOnLoss, checked, retention);
    }

    /**
     * Sets a retention: after a release the client keeps the lock for up to this long, so that its next caller gets it
     * without a command to the store. For locks that the same process acquires again and again, such as those of its own
     * accounts or partitions. Default: zero, which keeps nothing. Rounded down to whole milliseconds.
     *
     * <p>Another client that wants the lock gets it at once, one round trip later than a free one, or two for a caller
     * that does not wait. After that this client does not retain the lock for as long as the retention lasts.
     *
     * <p>The time counts from the moment when the store granted the lock. After it the next release goes to the store. So
     * clients of older versions, which cannot ask for the lock, wait for that long at most.
     *
     * <p>If a process dies, the locks that it retained stay taken until their leases end, like those that it held. So
     * retain for seconds only, and prefer a short {@linkplain #withDuration(Duration) lease}. Closing the client releases
     * them.
     *
     * <p>Only a {@link DistributedLock} that is no side of a read/write lock can be retained, and only by a store that
     * tells its clients who wants their locks. Others refuse such options: a semaphore and a read/write lock with an
     * {@link IllegalArgumentException}, a quorum with an {@link UnsupportedOperationException}.
     *
     * @param retention from zero to {@link #MAX_DURATION}; only zero with a {@linkplain #minimumHold() minimum hold}
     * @return the changed options
     */
    public LeaseOptions withRetention(Duration retention) {
        Duration given = Check.notNull("retention", retention);
        Duration checked = given.isZero() ? given : Check.duration("retention", given, MAX_DURATION);
        checkAlone(minimumHold, checked, "retention", checked);
        return new LeaseOptions(
                duration,
                renewal,
                minimumHold,
                maximumHold,
                interruptOnLoss,
                durability,
                Duration.ofMillis(checked.toMillis()));
    }

    /** {@return the lease duration: how long a lease lasts unless it is renewed} Whole milliseconds. */
    public Duration duration() {
        return duration;
    }

    /** {@return who renews the lease} */
    public Renewal renewal() {
        return renewal;
    }

    /** {@return the minimum hold: for how long the name stays taken at least; zero for none} Whole milliseconds. */
    public Duration minimumHold() {
        return minimumHold;
    }

    /** {@return the maximum hold: after how long the lease is no longer renewed; empty for no limit} */
    public Optional<Duration> maximumHold() {
        return Optional.ofNullable(maximumHold);
    }

    /** {@return whether the thread that acquired the lease is interrupted when the lease is lost} */
    public boolean interruptOnLoss() {
        return interruptOnLoss;
    }

    /** {@return the durability that a grant needs before the caller gets it; empty for none} */
    public Optional<Durability> durability() {
        return Optional.ofNullable(durability);
    }

    /** {@return the retention: for how long the client may keep the lock between two callers; zero for not at all} */
    public Duration retention() {
        return retention;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LeaseOptions that
                && duration.equals(that.duration)
                && renewal == that.renewal
                && interruptOnLoss == that.interruptOnLoss
                && minimumHold.equals(that.minimumHold)
                && Objects.equals(maximumHold, that.maximumHold)
                && Objects.equals(durability, that.durability)
                && retention.equals(that.retention);
    }

    @Override
    public int hashCode() {
        return Objects.hash(duration, renewal, minimumHold, maximumHold, interruptOnLoss, durability, retention);
    }

    @Override
    public String toString() {
        return "LeaseOptions[duration=" + duration + ", renewal=" + renewal + ", minimumHold=" + minimumHold
                + ", maximumHold=" + maximumHold + ", interruptOnLoss=" + interruptOnLoss
                + ", durability=" + durability + ", retention=" + retention + ']';
    }

    private static Duration checkedMinimum(Duration minimumHold) {
        Duration given = Check.notNull("minimumHold", minimumHold);
        if (given.isZero()) return given;
        if (given.isNegative()) throw new IllegalArgumentException("minimumHold must not be negative: " + given);
        // Rounded up, unlike the other durations: a shortened minimum would not be kept.
        return Duration.ofMillis(Check.duration("minimumHold", given, Check.MAX_WAIT)
                .plusNanos(999_999)
                .toMillis());
    }

    private static void checkOrder(Duration minimum, @Nullable Duration maximum, String parameter, Duration value) {
        if (maximum != null && minimum.compareTo(maximum) > 0)
            throw new IllegalArgumentException(parameter + " must leave the minimum hold " + minimum
                    + " at most the maximum hold " + maximum + ": " + value);
    }

    private static void checkAlone(Duration minimum, Duration retention, String parameter, Duration value) {
        if (!minimum.isZero() && !retention.isZero())
            throw new IllegalArgumentException(parameter + " excludes the other of minimumHold " + minimum
                    + " and retention " + retention + ": " + value);
    }

    private static void checkRoom(
            Duration duration, @Nullable Durability durability, String parameter, Duration value) {
        if (durability != null && durability.timeout().compareTo(duration) >= 0)
            throw new IllegalArgumentException(parameter + " must leave the durability's timeout "
                    + durability.timeout() + " shorter than the lease " + duration + ": " + value);
    }
}
