package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Expectation;
import dev.holdfast.bench.report.Numbers;
import dev.holdfast.bench.report.Overview;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Subject;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A task that all contenders do.
 *
 * @param id the name in commands, which begins with the group: {@code uncontended-16}
 * @param delay the latency that is added to each round trip, in milliseconds
 * @param plan returns its own plan, given the usual one
 */
public record Work(
        String id,
        String title,
        double delay,
        List<Contender> contenders,
        List<Expectation> expectations,
        UnaryOperator<RoundPlan> plan) {

    /** A library, or one way of using it, that takes part. */
    public record Contender(String name, Subject subject, Trial.Opening opening) {}

    static Work of(String id, String title) {
        return new Work(id, title, 0, List.of(), List.of(), usual -> usual);
    }

    /** Adds libraries that all do this. */
    Work by(Trial.Opening opening, Subject... subjects) {
        return by(Stream.of(subjects)
                .map(subject -> new Contender(subject.title(), subject, opening))
                .toArray(Contender[]::new));
    }

    Work by(Contender... more) {
        return with(Stream.concat(contenders.stream(), Stream.of(more)).toList());
    }

    private Work with(List<Contender> others) {
        return new Work(id, title, delay, others, expectations, plan);
    }

    Work expect(Expectation... expected) {
        return new Work(id, title, delay, contenders, List.of(expected), plan);
    }

    Work alsoExpect(Expectation... more) {
        return expect(Stream.concat(expectations.stream(), Stream.of(more)).toArray(Expectation[]::new));
    }

    /** For the first work of a run, which finds the JVM cold. */
    public Work warmingLonger() {
        return plan(usual -> plan.apply(usual).compilingLonger(3));
    }

    /** The duration if every contender needs all of its warm-up. Starting several JVMs counts as 9 s. */
    public Duration estimate(RoundPlan usual) {
        return plan.apply(usual).longest().plusSeconds(needsJvmPool(id) ? 9 : 0).multipliedBy(contenders.size());
    }

    /** Whether the work or the point of a curve with this id runs in the JVMs of a {@link JvmPool}. */
    public static boolean needsJvmPool(String id) {
        return id.contains("jvms") || id.startsWith("paused-waiter");
    }

    /** Whether its calls wait for a replica. */
    public boolean needsReplica() {
        return id.startsWith("durable-");
    }

    Work plan(UnaryOperator<RoundPlan> own) {
        return new Work(id, title, delay, contenders, expectations, own);
    }

    /** With only the contenders that an expectation or the overview names; with all if there is no expectation. */
    public Work mainContenders() {
        return with(contenders.stream()
                .filter(contender -> expectations.isEmpty()
                        || Overview.includes(id, contender.name())
                        || expectations.stream().anyMatch(expectation -> expectation.names(contender.name())))
                .toList());
    }

    /** With only the contenders that the overview shows. */
    public Work overviewContenders() {
        return keeping(contender -> Overview.includes(id, contender.name()));
    }

    /** With only these contenders, and the expectations about them. */
    public Work keeping(Predicate<Contender> wanted) {
        List<Contender> shown = contenders.stream().filter(wanted).toList();
        List<Expectation> checked = expectations.stream()
                .filter(expectation -> contenders.stream()
                        .allMatch(contender -> shown.contains(contender) || !expectation.names(contender.name())))
                .toList();
        return new Work(id, title, delay, shown, checked, plan);
    }

    /** Of these results, those of its contenders. */
    public Map<String, Sample> only(Map<String, Sample> results) {
        Map<String, Sample> own = new LinkedHashMap<>(results);
        own.keySet().retainAll(contenders.stream().map(Contender::name).toList());
        return own;
    }

    /** The same with added latency, for which no limits are set. */
    Work delayed(double millis) {
        String added = Numbers.millis(millis);
        List<Expectation> reported =
                expectations.stream().map(Expectation::withoutLimit).toList();
        // Short rounds of JVMs that take turns would have too few samples for a p99.
        UnaryOperator<RoundPlan> shorter = needsJvmPool(id) ? plan : usual -> plan.apply(usual.shorter());
        return new Work(id + "+" + added, title + ", " + added + " added", millis, contenders, reported, shorter);
    }
}
