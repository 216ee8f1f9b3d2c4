package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.election.LeaderListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** The meters of the elections in one group of names. */
final class ElectionMeters implements LeaderListener {

    /** How a leadership ended, as the value of a meter's tag. */
    enum End {
        EXPIRED,
        REFUSED,
        REVOKED,
        RESIGNED;

        static End of(LossCause cause) {
            return valueOf(cause.name());
        }
    }

    private final AtomicInteger leading = new AtomicInteger();
    private final Counter elected;
    private final TaggedMeters<End, Counter> lost;
    private final Counter failures;

    ElectionMeters(MeterRegistry registry, MeterOptions options, Gauges gauges, String group) {
        elected = LockMeter.ELECTED.definition().counter(registry, options, group);
        lost = new TaggedMeters<End, Counter>(
                        End.class, each -> LockMeter.ELECTION_LOST.definition().counter(registry, options, group, each))
                .with(End.values());
        failures = LockMeter.ELECTION_FAILURES.definition().counter(registry, options, group);
        gauges.register(LockMeter.LEADING, leading, AtomicInteger::get, group);
    }

    @Override
    public void onElected(long epoch) {
        leading.incrementAndGet();
        elected.increment();
    }

    @Override
    public void onLost(long epoch, Optional<LossCause> cause) {
        leading.decrementAndGet();
        lost.of(cause.map(End::of).orElse(End.RESIGNED)).increment();
    }

    @Override
    public void onFailure(Throwable failure, Duration pause) {
        failures.increment();
        LeaderListener.super.onFailure(failure, pause);
    }
}
