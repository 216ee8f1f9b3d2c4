package dev.holdfast.bench.report;

import dev.holdfast.bench.report.Expectation.Bound;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The result of an expectation. Rounds are compared with their neighbours in time, because the speed of a machine
 * drifts.
 */
public record Ratio(Expectation expectation, double median, double min, double max) {

    static Ratio of(Expectation expectation, Map<String, List<Sample>> rounds) {
        List<Sample> ours = compared(expectation, rounds.getOrDefault(expectation.ours(), List.of()));
        String other = expectation.theirs();
        List<Sample> theirs = other == null ? List.of() : compared(expectation, rounds.getOrDefault(other, List.of()));
        double[] sorted = IntStream.range(0, ours.size())
                .mapToDouble(round -> ours.get(round).get(expectation.metric())
                        / (other == null ? 1 : theirs.get(round).get(expectation.metric())))
                .sorted()
                .toArray();
        return new Ratio(expectation, sorted[sorted.length / 2], sorted[0], sorted[sorted.length - 1]);
    }

    /** One round may have too few samples for a p99, so all rounds count as one. */
    private static List<Sample> compared(Expectation expectation, List<Sample> rounds) {
        return expectation.metric() == Metric.P99 ? List.of(Sample.median(rounds)) : rounds;
    }

    private boolean isMinimum() {
        return expectation.bound() == Bound.AT_LEAST;
    }

    /** Whether the median meets the limit; true without a limit. */
    public boolean passed() {
        Double limit = expectation.limit();
        return limit == null || (isMinimum() ? median >= limit : median <= limit);
    }

    /** PASS, the deviation from the limit, or an empty text without a limit. */
    public String verdict() {
        Double limit = expectation.limit();
        if (limit == null) return "";
        if (passed()) return "PASS";
        if (Double.isNaN(median)) return "not measured";
        double percent = 100 * (isMinimum() ? 1 - median / limit : median / limit - 1);
        String missed = percent < 1 ? Numbers.briefUnlike(percent, 0) : String.format(Locale.ROOT, "%.0f", percent);
        return (isMinimum() ? "short by " : "above by ") + missed + " %";
    }

    /** The compared contenders and the metric. */
    public String subject() {
        String theirs = expectation.theirs() == null ? "" : " / " + expectation.theirs();
        return expectation.ours() + theirs + ", " + expectation.metric().title();
    }

    /** The median with its range. Enough digits are shown that a missed limit does not look met. */
    public String value() {
        Double limit = expectation.limit();
        String middle = limit == null || passed() ? Numbers.brief(median) : Numbers.briefUnlike(median, limit);
        return middle + " (" + Numbers.brief(min) + " to " + Numbers.brief(max) + ")";
    }

    /** The limit, or an empty text. */
    public String target() {
        Double limit = expectation.limit();
        return limit == null ? "" : (isMinimum() ? ">= " : "<= ") + Numbers.brief(limit);
    }

    @Override
    public String toString() {
        return String.join("  ", subject(), value(), target(), verdict()).strip();
    }
}
