package dev.holdfast.bench.report;

import dev.holdfast.bench.subject.Subject;
import org.jspecify.annotations.Nullable;

/**
 * The expected result: a value of one contender divided by that of another, or the value itself.
 *
 * @param theirs the other contender; null for the value itself
 * @param bound whether the limit is a minimum or a maximum
 * @param limit null if the value is only reported
 */
public record Expectation(
        String ours,
        @Nullable String theirs,
        Metric metric,
        Bound bound,
        @Nullable Double limit) {

    public enum Bound {
        AT_LEAST,
        AT_MOST
    }

    /** The value of one contender divided by that of another, only reported. */
    public static Expectation ratio(String ours, @Nullable String theirs, Metric metric) {
        return new Expectation(ours, theirs, metric, Bound.AT_LEAST, null);
    }

    public static Expectation ratio(Subject ours, Subject theirs, Metric metric) {
        return ratio(ours.title(), theirs.title(), metric);
    }

    /** Holdfast's throughput divided by that of another library, only reported. */
    public static Expectation beside(Subject theirs) {
        return ratio(Subject.HOLDFAST, theirs, Metric.THROUGHPUT);
    }

    /** A value of Holdfast itself, only reported. */
    public static Expectation value(Metric metric) {
        return ratio(Subject.HOLDFAST.title(), null, metric);
    }

    public Expectation atLeast(double minimum) {
        return new Expectation(ours, theirs, metric, Bound.AT_LEAST, minimum);
    }

    public Expectation atMost(double maximum) {
        return new Expectation(ours, theirs, metric, Bound.AT_MOST, maximum);
    }

    /** The same, only reported. */
    public Expectation withoutLimit() {
        return new Expectation(ours, theirs, metric, bound, null);
    }

    /** Whether it needs the results of this contender. */
    public boolean names(String contender) {
        return contender.equals(ours) || contender.equals(theirs);
    }
}
