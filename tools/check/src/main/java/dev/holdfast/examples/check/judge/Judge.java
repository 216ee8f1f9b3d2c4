package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.judge.Finding.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs every check on the locks and counters of this library, and on what is broken on purpose. */
public final class Judge {

    /** The subject whose promises are checked. */
    public static final String SUBJECT = "holdfast";

    private Judge() {}

    /**
     * What is to be said about a run.
     *
     * @param findings about this library
     * @param twins the same checks on what is broken on purpose, as far as that took part
     * @param gaps the longest first
     * @param mild empty if the run had no mild phase
     */
    public record Judgement(
            List<Finding> findings,
            List<Finding> twins,
            List<Gap> gaps,
            List<Lane> lanes,
            List<Disturbance> disturbances,
            Optional<Comparison> mild) {

        /** Returns this judgement together with that of the mild phase. */
        public Judgement with(Comparison phase) {
            return new Judgement(findings, twins, gaps, lanes, disturbances, Optional.of(phase));
        }

        /** The worst of the findings. A check that did not notice what is broken on purpose tells nothing. */
        public Verdict verdict() {
            Verdict worst = Stream.concat(
                            findings.stream().map(Finding::verdict),
                            mild.stream().map(Comparison::verdict))
                    .max(Comparator.naturalOrder())
                    .orElse(Verdict.UNKNOWN);
            boolean blind = twins.stream().anyMatch(twin -> twin.verdict() != Verdict.BROKEN);
            return blind && worst.compareTo(Verdict.UNKNOWN) < 0 ? Verdict.UNKNOWN : worst;
        }
    }

    /**
     * Judges a run.
     *
     * @throws IllegalArgumentException if the history lacks the settings of the run
     */
    public static Judgement judge(History history) {
        List<Disturbance> disturbances = Disturbance.read(history);
        Evidence evidence = evidence(history, history.about(SUBJECT), disturbances);
        List<Finding> findings = new ArrayList<>();
        List<Finding> twins = new ArrayList<>();
        for (Check check : Check.values()) {
            if (check != Check.COUNTS || evidence.setUp() != SetUp.QUORUM) {
                findings.add(check(check, evidence));
            }
            List<Event> twin = history.about(check.twin());
            if (!twin.isEmpty()) {
                twins.add(check(check, evidence(history, twin, disturbances)));
            }
        }
        return new Judgement(findings, twins, Gap.read(evidence), Lane.read(evidence), disturbances, Optional.empty());
    }

    private static Evidence evidence(History history, List<Event> events, List<Disturbance> disturbances) {
        return new Evidence(
                events,
                RecordedHold.read(events),
                disturbances,
                SetUp.valueOf(history.fact("set-up")),
                Long.parseLong(history.fact("lease-millis")) * 1_000,
                history.end());
    }

    private static Finding check(Check check, Evidence evidence) {
        return switch (check) {
            case ONE_HOLDER -> OneHolder.check(evidence);
            case TOKENS -> Tokens.check(evidence);
            case WRITES -> Writes.check(evidence);
            case LOSSES -> Losses.check(evidence);
            case WAITS -> Waits.check(evidence);
            case COUNTS -> Counts.check(evidence);
        };
    }
}
