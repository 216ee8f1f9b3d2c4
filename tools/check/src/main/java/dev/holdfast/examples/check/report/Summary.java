package dev.holdfast.examples.check.report;

import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.check.judge.Finding;
import dev.holdfast.examples.check.judge.Judge.Judgement;
import dev.holdfast.examples.check.run.Settings;
import java.io.PrintWriter;
import java.nio.file.Path;

/** The text in the terminal. */
public final class Summary {

    private Summary() {}

    /** Says beforehand what will happen. */
    public static void announce(PrintWriter out, Settings settings) {
        out.printf(
                "%s, %d client JVMs, %d s, seed %d%n",
                settings.setUp().text(), settings.clients(), settings.seconds(), settings.seed());
        if (settings.setUp() == SetUp.GIVEN) {
            out.println("on your server: uses locks and counters whose names start with check-, and deletes them "
                    + "afterwards; no other data is read or changed, and faults affect only the clients started here");
        }
        out.flush();
    }

    public static void print(PrintWriter out, History history, Judgement judgement, Path page) {
        out.println();
        out.println(Words.scene(history));
        judgement.mild().ifPresent(mild -> {
            out.println();
            new MildTable(mild).print(out);
            out.println();
        });
        out.println("Severe faults, short leases:");
        judgement.disturbances().forEach(each -> out.printf("  %6.1f s  %s%n", each.from() / 1e6, each.text()));
        history.of(What.OMITS).forEach(each -> out.printf("  skipped: %s, because %s%n", each.name(), each.text()));
        out.println();
        judgement.findings().forEach(finding -> finding(out, finding));
        if (!judgement.twins().isEmpty()) {
            out.println();
            out.println("The same checks on deliberately broken locks and counters:");
            judgement
                    .twins()
                    .forEach(twin -> out.printf(
                            "  %-24s %s (%s)%n",
                            Words.found(twin),
                            twin.check().mistake(),
                            twin.check().twin()));
        }
        out.println();
        out.println("Longest time a lock had waiters but no holder: " + Words.gap(judgement));
        out.println(Words.verdict(history, judgement));
        out.println("report: " + page);
        out.flush();
    }

    private static void finding(PrintWriter out, Finding finding) {
        out.printf(
                "  %-5s %-32s %s%n",
                Words.mark(finding.verdict()), finding.check().title(), finding.text());
        finding.details().forEach(detail -> out.println("          " + detail));
    }
}
