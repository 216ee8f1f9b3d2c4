package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.LockListener.Arrival;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.spi.Kind;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;

/** The meters of one kind and one group of names. The gauges read the {@link OccupancySnapshot}. */
final class LockGroup {

    private static final long REMAINING_PERIOD = Duration.ofMinutes(1).toNanos();

    final TaggedMeters<Outcome, Timer> acquire;
    final TaggedMeters<Arrival, Counter> arrivals;
    final TaggedMeters<ReleaseOutcome, Timer> hold;
    final TaggedMeters<LossCause, Counter> lost;
    final Counter abandoned;
    final Timer renewalLag;
    final Counter renewalFailures;
    final Counter lateMessages;
    final Counter yieldRequests;

    private final WindowedMinimum remaining;
    private final OccupancySnapshot snapshot;
    private final MeterRegistry registry;
    private final MeterOptions options;
    private final String kind;
    private final String group;

    LockGroup(MeterRegistry registry, MeterOptions options, Kind kind, String group, OccupancySnapshot snapshot) {
        this.registry = registry;
        this.options = options;
        this.kind = MeterTag.value(kind);
        this.group = group;
        this.snapshot = snapshot;
        acquire = new TaggedMeters<>(Outcome.class, each -> longTimer(LockMeter.ACQUIRE, each))
                .with(Outcome.ACQUIRED, Outcome.TIMEOUT);
        arrivals = new TaggedMeters<>(Arrival.class, each -> counter(LockMeter.ARRIVALS, each)).with(Arrival.values());
        hold = new TaggedMeters<>(ReleaseOutcome.class, each -> longTimer(LockMeter.HOLD, each))
                .with(ReleaseOutcome.RELEASED);
        lost = new TaggedMeters<>(LossCause.class, each -> counter(LockMeter.LOST, each)).with(LossCause.values());
        abandoned = counter(LockMeter.ABANDONED);
        renewalLag = LockMeter.RENEWAL_LAG.definition().timer(registry, options, this.kind, group);
        renewalFailures = counter(LockMeter.RENEWAL_FAILURES);
        lateMessages = counter(LockMeter.LATE_MESSAGES);
        yieldRequests = counter(LockMeter.YIELD_REQUESTS);
        remaining = new WindowedMinimum(REMAINING_PERIOD, now());
    }

    /**
     * Registers the gauges. Not done in the constructor, because a scrape at the same moment could see the unfinished
     * object.
     */
    LockGroup withGauges(Gauges gauges) {
        gauges.register(LockMeter.HELD, this, each -> each.tally().held, kind, group);
        gauges.register(LockMeter.LONGEST_HOLD, this, each -> each.tally().longestHold, kind, group);
        gauges.register(LockMeter.REMAINING, this, LockGroup::remaining, kind, group);
        gauges.register(LockMeter.WAITING, this, each -> each.tally().waiting, kind, group);
        gauges.register(LockMeter.LONGEST_WAIT, this, each -> each.tally().longestWait, kind, group);
        if (kind.equals(MeterTag.value(Kind.SEMAPHORE))) {
            gauges.register(LockMeter.PERMITS_HELD, this, each -> each.tally().permits, group);
            gauges.register(LockMeter.PERMITS_LIMIT, this, LockGroup::limit, group);
        }
        return this;
    }

    void renewed(Duration late, Duration left) {
        renewalLag.record(late);
        remaining.record(left.toNanos(), now());
    }

    private double remaining() {
        long lowest = Math.min(tally().remaining, remaining.get(now()));
        return lowest == WindowedMinimum.NONE ? Double.NaN : lowest;
    }

    private double limit() {
        long limit = tally().limit;
        return limit == 0 ? Double.NaN : limit;
    }

    private OccupancySnapshot.Tally tally() {
        return snapshot.of(this);
    }

    private long now() {
        return registry.config().clock().monotonicTime();
    }

    private Timer longTimer(LockMeter meter, String value) {
        return meter.definition().timer(registry, options.forWaitsAndHolds(), kind, group, value);
    }

    private Counter counter(LockMeter meter, String value) {
        return meter.definition().counter(registry, options, kind, group, value);
    }

    private Counter counter(LockMeter meter) {
        return meter.definition().counter(registry, options, kind, group);
    }
}
