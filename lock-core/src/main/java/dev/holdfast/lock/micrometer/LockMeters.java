package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.LockListener.Arrival;
import dev.holdfast.lock.LockListener.Refusal;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.Occupancy;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.election.LeaderListener;
import dev.holdfast.lock.fence.FenceListener;
import dev.holdfast.lock.internal.MeterTarget;
import dev.holdfast.lock.spi.Check;
import dev.holdfast.lock.spi.Kind;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Micrometer metrics for locks, semaphores and read/write locks. Set it as the {@linkplain
 * dev.holdfast.lock.Locks.Builder#listener(LockListener) listener} of one client or several. {@link LockMeter} lists
 * the meters.
 *
 * <p><b>Cost.</b> It takes a microsecond or less on the thread of a blocking call. For names in use it looks up nothing
 * in the registry and allocates nothing, apart from what the registry's own timers do. Gauges of present holds and
 * waits are computed only when somebody reads them. It keeps neither clients nor their locks alive.
 *
 * <p>If the registry throws, the client logs the exception and continues. A {@code MeterFilter} that merges gauges causes a
 * warning.
 *
 * <p>Safe for use by many threads.
 */
public final class LockMeters implements LockListener {

    static {
        MeterTarget.register(LockMeters.class, meters -> meters.target);
    }

    private final MeterTarget target;
    private final List<NameGroups<LockGroup>> groups;
    private final FenceMeters gates;

    /** Registered at the first event, so that applications without a grace period get no meter that lacks the group tag. */
    private final Supplier<Counter> gracePeriods;

    private final NameGroups<LeaderListener> elections;
    private final OccupancySnapshot snapshot;

    private LockMeters(MeterRegistry registry, MeterOptions options) {
        target = new MeterTarget(registry);
        NameTagger tagger = options.cappedTagger();
        FenceMeters guarding = new FenceMeters(registry, options, tagger);
        this.gates = guarding;
        this.gracePeriods = () -> LockMeter.GRACE_PERIODS.definition().counter(registry, options);
        OccupancySnapshot counting = new OccupancySnapshot(registry.config().clock(), this::group);
        this.snapshot = counting;
        Gauges gauges = new Gauges(registry, options);
        this.groups = Arrays.stream(Kind.values())
                .map(kind -> new NameGroups<>(tagger, tag -> {
                    // Permits have no fencing tokens.
                    if (kind != Kind.SEMAPHORE) guarding.begin(tag);
                    return new LockGroup(registry, options, kind, tag, counting).withGauges(gauges);
                }))
                .toList();
        this.elections = new NameGroups<>(tagger, group -> new ElectionMeters(registry, options, gauges, group));
    }

    /**
     * Creates the metrics for a registry, with {@link MeterOptions#defaults()}.
     *
     * @param registry where the meters are registered
     * @return the listener for {@link dev.holdfast.lock.Locks.Builder#listener}
     */
    @SuppressWarnings("exports") // whoever has a registry reads its module
    public static LockMeters on(MeterRegistry registry) {
        return on(registry, MeterOptions.defaults());
    }

    /**
     * Creates the metrics for a registry. Meters are registered as names come into use.
     *
     * <p>Create one per registry and give it to all clients. If two of them use the same group, the later one takes over
     * its gauges and logs a warning, unless different {@linkplain MeterOptions#withTags tags} keep them apart.
     *
     * @param registry where the meters are registered
     * @param options how names are grouped, and which buckets timers have
     * @return the listener for {@link dev.holdfast.lock.Locks.Builder#listener}
     */
    @SuppressWarnings("exports") // whoever has a registry reads its module
    public static LockMeters on(MeterRegistry registry, MeterOptions options) {
        return new LockMeters(Check.notNull("registry", registry), Check.notNull("options", options));
    }

    /**
     * {@return a listener that measures one candidate of an election} Use {@link LeaderListener#andThen} to add another
     * listener.
     *
     * @param name the name of the election; as for a lock
     */
    public LeaderListener election(String name) {
        return elections.of(Check.name("name", name));
    }

    /**
     * {@return a listener that measures a fence gate}
     *
     * @param gate the value of the tag {@code gate}: one of few, such as {@code redis} or {@code database}
     */
    public FenceListener fence(String gate) {
        return gates.of(Check.name("gate", gate));
    }

    /** How many clients are measured, for tests. */
    int clients() {
        return snapshot.clients();
    }

    private LockGroup group(Subject subject) {
        return groups.get(subject.kind().ordinal()).of(subject.name());
    }

    @Override
    public void opened(Occupancy occupancy) {
        snapshot.add(occupancy);
    }

    /** Registers the gauges of the group, whose first caller may wait for ever. */
    @Override
    public void waiting(Subject subject) {
        group(subject);
    }

    @Override
    public void acquired(Subject subject, Lease lease, Duration waited, Arrival arrival) {
        LockGroup group = group(subject);
        group.acquire.of(Outcome.ACQUIRED).record(waited.toNanos(), TimeUnit.NANOSECONDS);
        group.arrivals.of(arrival).increment();
    }

    @Override
    public void refused(Subject subject, Duration waited, Refusal refusal) {
        group(subject).acquire.of(Outcome.of(refusal)).record(waited.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void failed(Subject subject, Duration waited, Throwable failure) {
        group(subject).acquire.of(Outcome.of(failure)).record(waited.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void released(Subject subject, Duration held, ReleaseOutcome outcome) {
        LockGroup group = group(subject);
        group.hold.of(outcome).record(held.toNanos(), TimeUnit.NANOSECONDS);
        if (outcome == ReleaseOutcome.EXPIRED) group.lost.of(LossCause.EXPIRED).increment();
        if (outcome == ReleaseOutcome.LOST) group.lost.of(LossCause.REFUSED).increment();
    }

    @Override
    public void lost(Subject subject, Duration held, LossCause cause) {
        LockGroup group = group(subject);
        ReleaseOutcome outcome = cause == LossCause.EXPIRED ? ReleaseOutcome.EXPIRED : ReleaseOutcome.LOST;
        group.hold.of(outcome).record(held.toNanos(), TimeUnit.NANOSECONDS);
        group.lost.of(cause).increment();
    }

    @Override
    public void renewed(Subject subject, Duration late, Duration left) {
        group(subject).renewed(late, left);
    }

    @Override
    public void renewalFailed(Subject subject, Throwable failure) {
        group(subject).renewalFailures.increment();
    }

    @Override
    public void askedToYield(Subject subject, String by) {
        group(subject).yieldRequests.increment();
    }

    @Override
    public void abandoned(Subject subject) {
        group(subject).abandoned.increment();
    }

    @Override
    public void gracePeriodEnded(int reclaimed, int lost, int replaced) {
        gracePeriods.get().increment();
    }

    @Override
    public void messageTooLate(Subject subject) {
        group(subject).lateMessages.increment();
    }
}
