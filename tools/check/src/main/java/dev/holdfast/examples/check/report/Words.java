package dev.holdfast.examples.check.report;

import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.judge.Finding;
import dev.holdfast.examples.check.judge.Finding.Verdict;
import dev.holdfast.examples.check.judge.Gap;
import dev.holdfast.examples.check.judge.Judge.Judgement;
import dev.holdfast.examples.common.Text;

/** What the page and the terminal say in the same words. */
final class Words {

    private Words() {}

    static String verdict(History history, Judgement judgement) {
        boolean given = SetUp.valueOf(history.fact("set-up")) == SetUp.GIVEN;
        return switch (judgement.verdict()) {
            case HELD -> "All checks passed.";
            case EXCEPTION -> "All checks passed, with documented exceptions.";
            case UNKNOWN -> "No violation was found, but some checks were inconclusive.";
            case BROKEN ->
                given
                        ? "A guarantee was violated, unless your server failed over, restarted or evicted keys during "
                                + "the run."
                        : "A guarantee was violated.";
        };
    }

    static String mark(Verdict verdict) {
        return switch (verdict) {
            case HELD -> "ok";
            case EXCEPTION -> "ok*";
            case UNKNOWN -> "?";
            case BROKEN -> "FAIL";
        };
    }

    static String scene(History history) {
        return "%s, %s client JVMs, %s s, seed %s, Redis %s"
                .formatted(
                        SetUp.valueOf(history.fact("set-up")).text(),
                        history.fact("clients"),
                        history.fact("seconds"),
                        history.fact("seed"),
                        history.fact("redis"));
    }

    static String found(Finding twin) {
        return twin.verdict() == Verdict.BROKEN
                ? "detected after " + Text.seconds(twin.at())
                : "not detected in this run";
    }

    static String gap(Judgement judgement) {
        if (judgement.gaps().isEmpty()) {
            return "none";
        }
        Gap gap = judgement.gaps().get(0);
        return "%s, starting at %s, for lock %s: %s"
                .formatted(
                        Text.seconds(gap.length()),
                        Text.seconds(gap.from()),
                        gap.lock(),
                        gap.cause().map(cause -> cause.text()).orElse("no fault was active"));
    }
}
