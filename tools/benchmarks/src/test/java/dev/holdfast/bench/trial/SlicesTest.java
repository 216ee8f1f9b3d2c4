package dev.holdfast.bench.trial;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.trial.Slices.Count;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** On simulated machines, in virtual time. */
final class SlicesTest {

    private static final Duration SLICE = ofMillis(5);

    private long nowMillis;

    @Test
    void aMachineThatSlowsDownFavoursNoContender() throws Exception {
        assertThat(ratioOfEqualContenders(now -> now < 10_000 ? 100 : 40)).isCloseTo(1, within(0.01));
    }

    @Test
    void aPeriodicTaskFavoursNoContender() throws Exception {
        assertThat(ratioOfEqualContenders(now -> now % 10 == 0 ? 100 : 70)).isCloseTo(1, within(0.02));
    }

    @Test
    void aStallCountsInFull() throws Exception {
        Trial stalling = trial(
                time -> new Count(5, ofMillis(nowMillis++ == 0 ? 1_005 : 5).toNanos()));
        List<Count> sums = Slices.interleave(List.of(stalling), ofSeconds(1), SLICE, new Random(1));
        assertThat(sums.get(0).perSecond()).isEqualTo(500);
    }

    /** @param speed the operations of a slice, by the time at which it begins */
    private double ratioOfEqualContenders(LongUnaryOperator speed) throws Exception {
        Function<Duration, Count> slice = time -> {
            long operations = speed.applyAsLong(nowMillis);
            nowMillis += time.toMillis();
            return new Count(operations, time.toNanos());
        };
        List<Count> sums = Slices.interleave(List.of(trial(slice), trial(slice)), ofSeconds(10), SLICE, new Random(1));
        assertThat(nowMillis).isEqualTo(20_000);
        return sums.get(0).perSecond() / sums.get(1).perSecond();
    }

    private static Trial trial(Function<Duration, Count> slice) {
        return new Trial() {
            @Override
            public Sample run(Duration time) {
                throw new AssertionError("a slice is no round");
            }

            @Override
            public Count count(Duration time) {
                return slice.apply(time);
            }
        };
    }
}
