package dev.holdfast.bench.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.within;

import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import java.util.List;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

final class TimedHoldTest {

    private static TimedHold hold(long askedMicros, long inMicros, long outMicros, int jvm, int thread) {
        return new TimedHold(askedMicros * 1_000, inMicros * 1_000, outMicros * 1_000, jvm, thread);
    }

    @Test
    void handOversAreThoseBetweenJvms() {
        Sample sample =
                TimedHold.sample(List.of(hold(0, 10, 20, 0, 0), hold(20, 25, 30, 0, 1), hold(0, 130, 140, 1, 0)));
        assertThat(sample.get(Metric.HANDOVER)).isCloseTo(100, within(1.0));
        assertThat(sample.get(Metric.SHARE)).isEqualTo(1);
        assertThat(sample.get(Metric.P50)).isCloseTo(10, within(1.0));
        assertThat(sample.get(Metric.THROUGHPUT)).isCloseTo(3 / 130e-6, Percentage.withPercentage(1));
    }

    @Test
    void sharesAreOfThreads() {
        Sample sample = TimedHold.sample(
                List.of(hold(0, 0, 1, 0, 0), hold(1, 1, 2, 0, 0), hold(2, 2, 3, 0, 0), hold(3, 3, 4, 0, 1)));
        assertThat(sample.get(Metric.SHARE)).isEqualTo(3);
        assertThat(sample.get(Metric.HANDOVER)).isNaN();
    }

    @Test
    void whoeverHeldTogetherMakesTheRunWorthless() {
        List<TimedHold> holds = List.of(hold(0, 10, 20, 0, 0), hold(0, 19, 30, 1, 0));
        assertThatIllegalStateException()
                .isThrownBy(() -> TimedHold.sample(holds))
                .withMessageContaining("same time");
    }
}
