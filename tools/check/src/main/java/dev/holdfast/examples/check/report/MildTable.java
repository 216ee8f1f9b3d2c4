package dev.holdfast.examples.check.report;

import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.judge.Comparison;
import dev.holdfast.examples.check.judge.Comparison.Score;
import dev.holdfast.examples.common.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of the mild phase, for the terminal and for the page. */
record MildTable(Comparison mild) {

    /** The section of docs/reference/guarantees.md that this phase checks. */
    static final String GUARANTEE = "Never worse than a plain lock";

    private static final String TITLE = "Mild faults, default options";
    private static final String PLAIN = "SET NX PX";

    private record Row(String label, Function<Score, String> value) {}

    private static final List<Row> ROWS = List.of(
            new Row("critical sections", score -> Text.number(score.holds())),
            new Row("overlaps", score -> Text.number(score.overlaps())),
            new Row("leases lost", score -> Text.number(score.lost())),
            new Row("starved waiters", score -> Text.number(score.starved())),
            new Row("longest wait", score -> Text.seconds(score.longestWait())));

    void print(PrintWriter out) {
        out.println(TITLE + ":");
        faults().forEach(line -> out.println("  " + line));
        out.printf("%n  %-20s %12s %12s%n", "", "Holdfast", PLAIN);
        for (Row row : ROWS) {
            out.printf(
                    "  %-20s %12s %12s%n",
                    row.label(), row.value().apply(mild.holdfast()), row.value().apply(mild.plain()));
        }
        out.printf("  %-5s %s%n", Words.mark(mild.verdict()), verdict());
        restart().ifPresent(line -> out.println("        " + line));
        mild.holdfast().details().forEach(detail -> out.println("          " + detail));
    }

    String html() {
        String rows = ROWS.stream()
                .map(row -> "<tr><th scope=\"row\">%s</th><td>%s</td><td>%s</td></tr>"
                        .formatted(
                                row.label(),
                                row.value().apply(mild.holdfast()),
                                row.value().apply(mild.plain())))
                .collect(Collectors.joining());
        return """
                <section class="mild %s">
                <h2>%s</h2>
                <p class="verdict">%s</p>
                <table>
                <thead><tr><td></td><th scope="col">Holdfast</th><th scope="col">%s</th></tr></thead>
                <tbody>%s</tbody>
                </table>
                %s<ul>%s</ul>
                <p class="key">A critical section lasts from the return of <code>acquire()</code> to the release, whatever
                <code>isHeld()</code> says. Both locks have the default TTL, and ran in the same JVMs. The plain lock is polled, and has
                no queue. A holder keeps the lock during its fault, so others wait that long.
                A waiter counts as starved after 4 s in which others make progress, not counting pauses and outages.</p>
                <details><summary>Faults in this phase</summary><ul>%s</ul></details>
                </section>
                """.formatted(
                mild.verdict().name().toLowerCase(Locale.ROOT),
                TITLE,
                verdict(),
                PLAIN,
                rows,
                restart().map(line -> "<p>" + Page.escape(line) + "</p>").orElse(""),
                items(mild.holdfast().details().stream()),
                items(faults()));
    }

    private String verdict() {
        return switch (mild.verdict()) {
            case HELD, EXCEPTION -> "Holdfast survived what a plain lock survives.";
            case BROKEN -> "Holdfast did not survive faults that it has to survive.";
            case UNKNOWN -> "Inconclusive: fewer than two clients acquired a lock, or the plain lock failed too.";
        };
    }

    /** Explains the plain lock's overlaps and lost leases, if the empty restart caused all of them. */
    private Optional<String> restart() {
        Score plain = mild.plain();
        if (plain.harmedBeforeRestart() || plain.overlaps() + plain.lost() == 0) return Optional.empty();
        return mild.disturbances().stream()
                .filter(each -> each.fault() == Fault.RESTART)
                .findFirst()
                .map(each -> "The plain lock's overlaps and lost leases all came after " + Text.seconds(each.from())
                        + ", when the server restarted without its data. A plain lock does not survive that.");
    }

    private Stream<String> faults() {
        return Stream.concat(
                mild.disturbances().stream()
                        .map(each -> String.format(Locale.ROOT, "%6.1f s  %s", each.from() / 1e6, each.text())),
                mild.omitted().stream().map(each -> "skipped: " + each.name() + ", because " + each.text()));
    }

    private static String items(Stream<String> lines) {
        return lines.map(line -> "<li>" + Page.escape(line) + "</li>").collect(Collectors.joining());
    }
}
