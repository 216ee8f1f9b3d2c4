package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.judge.Finding.Verdict;
import dev.holdfast.examples.check.judge.Judge.Judgement;
import java.util.Arrays;
import java.util.stream.Stream;

/** Small histories, written as lines with spaces between the columns and times in milliseconds. */
public final class Told {

    private Told() {}

    /** A history with leases of two seconds. */
    public static History history(SetUp setUp, String lines) {
        Stream<String> facts = Stream.of(
                        "set-up 0 " + setUp,
                        "lease-millis 0 2000",
                        "clients 0 3",
                        "seconds 0 9",
                        "seed 0 1",
                        "redis 0 7")
                .map(fact -> "0 run fact " + fact);
        return new History(Stream.concat(facts, lines.lines()).map(Told::event).toList());
    }

    private static Event event(String line) {
        String[] columns = Arrays.copyOf(line.strip().split(" +", 6), 6);
        columns[0] += "000";
        columns[5] = columns[5] == null ? "" : columns[5];
        return Event.parse(String.join("\t", columns));
    }

    static Finding finding(Check check, SetUp setUp, String lines) {
        Judgement judgement = Judge.judge(history(setUp, lines));
        return judgement.findings().stream()
                .filter(finding -> finding.check() == check)
                .findFirst()
                .orElseThrow();
    }

    static Verdict verdict(Check check, String lines) {
        return finding(check, SetUp.SINGLE, lines).verdict();
    }
}
