package dev.holdfast.bench.report;

import com.google.gson.annotations.SerializedName;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/**
 * The results of one contender: of one round, or the medians over several.
 *
 * @param calls how often the server executed each command for an operation, including those inside scripts
 */
public record Sample(@SerializedName("medians") Map<Metric, Double> values, Map<String, Double> calls) {

    /** More digits would say nothing, and would make the stored file larger. */
    private static final MathContext DIGITS = new MathContext(5);

    public Sample() {
        this(new EnumMap<>(Metric.class), new TreeMap<>());
    }

    public Sample with(Metric metric, double value) {
        values.put(metric, value);
        return this;
    }

    public Sample withLatencies(Histogram nanos) {
        if (nanos.getTotalCount() == 0) return this;
        return with(Metric.P50, nanos.getValueAtPercentile(50) / 1e3)
                .with(Metric.P99, nanos.getValueAtPercentile(99) / 1e3)
                .with(Metric.P999, nanos.getValueAtPercentile(99.9) / 1e3);
    }

    /** The value; NaN if it was not measured. */
    public double get(Metric metric) {
        return values.getOrDefault(metric, Double.NaN);
    }

    /** The value for people; empty if it was not measured. */
    public String text(Metric metric) {
        return values.containsKey(metric) ? Numbers.brief(get(metric)) : "";
    }

    /** The medians over several rounds, with the calls of the last one. */
    public static Sample median(List<Sample> rounds) {
        Sample median = new Sample();
        for (Metric metric : Metric.values()) {
            double[] sorted = rounds.stream()
                    .filter(round -> round.values.containsKey(metric))
                    .mapToDouble(round -> round.get(metric))
                    .sorted()
                    .toArray();
            if (sorted.length > 0) median.with(metric, rounded(sorted[sorted.length / 2]));
        }
        rounds.get(rounds.size() - 1).calls.forEach((command, each) -> median.calls.put(command, rounded(each)));
        return median;
    }

    private static double rounded(double value) {
        return Double.isFinite(value) ? new BigDecimal(value).round(DIGITS).doubleValue() : value;
    }
}
