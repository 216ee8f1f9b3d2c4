package dev.holdfast.bench.report;

import com.google.gson.annotations.SerializedName;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** The results of one contender: of one round, or the medians over several. */
public final class Sample {

    /** More digits would say nothing, and would make the stored file larger. */
    private static final MathContext DIGITS = new MathContext(5);

    /** A p99 needs ten samples above it, and so does a p99.9. */
    private static final int SAMPLES_FOR_P99 = 1_000;

    @SerializedName("medians")
    private final Map<Metric, Double> values = new EnumMap<>(Metric.class);

    private final Map<String, Double> calls = new TreeMap<>();

    /** In nanoseconds. Not stored in the file. */
    private final transient Histogram latencies = new Histogram(2);

    public Map<Metric, Double> values() {
        return values;
    }

    /** How often the server executed each command for an operation, including those inside scripts. */
    public Map<String, Double> calls() {
        return calls;
    }

    public Sample with(Metric metric, double value) {
        values.put(metric, value);
        return this;
    }

    /** Adds latencies, and sets those percentiles for which there are enough samples by now. */
    public Sample withLatencies(Histogram nanos) {
        latencies.add(nanos);
        long samples = latencies.getTotalCount();
        if (samples > 0) with(Metric.P50, micros(50));
        if (samples >= SAMPLES_FOR_P99) with(Metric.P99, micros(99));
        if (samples >= 10 * SAMPLES_FOR_P99) with(Metric.P999, micros(99.9));
        return this;
    }

    private double micros(double percentile) {
        return rounded(latencies.getValueAtPercentile(percentile) / 1e3);
    }

    /** The value; NaN if it was not measured. */
    public double get(Metric metric) {
        return values.getOrDefault(metric, Double.NaN);
    }

    /** The value for people; empty if it was not measured. */
    public String text(Metric metric) {
        return values.containsKey(metric) ? Numbers.brief(get(metric)) : "";
    }

    /** The medians over several rounds, with the calls of the last one. Latency percentiles are those of all rounds together. */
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
        rounds.forEach(round -> median.withLatencies(round.latencies));
        rounds.get(rounds.size() - 1).calls.forEach((command, each) -> median.calls.put(command, rounded(each)));
        return median;
    }

    private static double rounded(double value) {
        return Double.isFinite(value) ? new BigDecimal(value).round(DIGITS).doubleValue() : value;
    }
}
