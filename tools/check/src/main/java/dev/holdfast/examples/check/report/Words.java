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
            case HELD -> "Everything that was checked held.";
            case EXCEPTION -> "Everything that was checked held, with exceptions that the guarantees name.";
            case UNKNOWN -> "Nothing was seen to break, but not every check could tell.";
            case BROKEN ->
                given
                        ? "A promise was broken, unless your server failed over, restarted or evicted keys meanwhile."
                        : "A promise was broken.";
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
        return twin.verdict() == Verdict.BROKEN ? "found after " + Text.seconds(twin.at()) : "not found in this run";
    }

    static String gap(Judgement judgement) {
        if (judgement.gaps().isEmpty()) {
            return "none";
        }
        Gap gap = judgement.gaps().get(0);
        return "%s, from %s on, for lock %s: %s"
                .formatted(
                        Text.seconds(gap.length()),
                        Text.seconds(gap.from()),
                        gap.lock(),
                        gap.cause().map(cause -> cause.text()).orElse("nothing was broken at that time"));
    }
}
