package dev.holdfast.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

final class RatioTest {

    private static final Map<String, List<Sample>> ROUNDS =
            Map.of("ours", rounds(10, 40, 30), "theirs", rounds(10, 10, 10));

    private static List<Sample> rounds(double... values) {
        return DoubleStream.of(values)
                .mapToObj(value -> new Sample().with(Metric.THROUGHPUT, value))
                .toList();
    }

    @Test
    void ratiosAreTakenRoundByRound() {
        Ratio ratio =
                Ratio.of(Expectation.ratio("ours", "theirs", Metric.THROUGHPUT).atLeast(3), ROUNDS);
        assertThat(ratio.median()).isEqualTo(3);
        assertThat(ratio.min()).isEqualTo(1);
        assertThat(ratio.max()).isEqualTo(4);
        assertThat(ratio.verdict()).isEqualTo("PASS");
    }

    @Test
    void aShortfallIsTold() {
        assertThat(Ratio.of(
                                Expectation.ratio("ours", "theirs", Metric.THROUGHPUT)
                                        .atLeast(4),
                                ROUNDS)
                        .verdict())
                .isEqualTo("short by 25 %");
        assertThat(Ratio.of(
                                Expectation.ratio("ours", "theirs", Metric.THROUGHPUT)
                                        .atMost(2),
                                ROUNDS)
                        .verdict())
                .isEqualTo("above by 50 %");
    }

    @Test
    void aMissByAHairIsNotToldAsTheTarget() {
        Map<String, List<Sample>> close = Map.of("ours", rounds(0.94973, 1.2, 0.72), "theirs", rounds(1, 1, 1));
        Ratio below =
                Ratio.of(Expectation.ratio("ours", "theirs", Metric.THROUGHPUT).atLeast(0.95), close);
        assertThat(below.target()).isEqualTo(">= 0.95");
        assertThat(below.value()).isEqualTo("0.9497 (0.72 to 1.20)");
        assertThat(below.verdict()).isEqualTo("short by 0.03 %");
        Ratio above =
                Ratio.of(Expectation.ratio("ours", "theirs", Metric.THROUGHPUT).atMost(0.9497299), close);
        assertThat(above.value()).isEqualTo("0.9497300 (0.72 to 1.20)");
        assertThat(above.verdict()).isEqualTo("above by 0.00001 %");
        Ratio met =
                Ratio.of(Expectation.ratio("ours", "theirs", Metric.THROUGHPUT).atLeast(0.9497), close);
        assertThat(met.value()).isEqualTo("0.95 (0.72 to 1.20)");
        assertThat(met.verdict()).isEqualTo("PASS");
    }

    @Test
    void aValueIsJudgedByItself() {
        Ratio ratio =
                Ratio.of(Expectation.ratio("ours", null, Metric.THROUGHPUT).atMost(30), ROUNDS);
        assertThat(ratio.median()).isEqualTo(30);
        assertThat(ratio.passed()).isTrue();
    }

    @Test
    void whatWasNotMeasuredDoesNotPass() {
        Ratio unknown =
                Ratio.of(Expectation.ratio("ours", "theirs", Metric.HEAP).atLeast(0), ROUNDS);
        assertThat(unknown.passed()).isFalse();
        assertThat(unknown.verdict()).isEqualTo("not measured");
    }

    @Test
    void withoutALimitThereIsNoVerdict() {
        assertThat(Ratio.of(
                                Expectation.ratio("ours", "theirs", Metric.THROUGHPUT)
                                        .atLeast(99)
                                        .withoutLimit(),
                                ROUNDS)
                        .verdict())
                .isEmpty();
    }
}
