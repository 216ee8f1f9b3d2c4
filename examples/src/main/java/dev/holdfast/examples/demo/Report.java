package dev.holdfast.examples.demo;

import static dev.holdfast.examples.common.Text.millis;
import static dev.holdfast.examples.common.Text.number;

import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.common.Workshop;
import dev.holdfast.examples.demo.orders.Orders;
import dev.holdfast.examples.demo.run.LiveState;
import dev.holdfast.examples.demo.run.Settings;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints the text before and after the run. */
final class Report {

    private static final int SHOWN_PROBLEMS = 5;
    private static final String ROW = "  %-10s %10s %10s %9s %9s %9s %10s %10s %7s %8s%n";

    private final PrintWriter out;

    Report(PrintWriter out) {
        this.out = out;
    }

    /** Prints the rows that were skipped. Those of the built-in {@code sample} are invalid on purpose. */
    void problems(Orders orders, boolean sample) {
        List<String> problems = orders.problems();
        if (!problems.isEmpty()) {
            out.println(orders.source() + ": skipping " + Text.count(problems.size(), "invalid row")
                    + (sample ? ", planted on purpose to show input validation" : ""));
        }
        problems.stream().limit(SHOWN_PROBLEMS).forEach(problem -> out.println("  " + problem));
        if (problems.size() > SHOWN_PROBLEMS) {
            out.println("  and " + number(problems.size() - SHOWN_PROBLEMS) + " more");
        }
        out.flush();
    }

    /** Prints what is about to run. */
    void intro(Settings settings, Servers servers, @Nullable String page) {
        out.printf(
                "%s: %s orders, %s accounts, %s items with a stock of %s each%n",
                settings.orders().source(),
                number(settings.orders().orders().size()),
                number(settings.orders().accounts().size()),
                number(settings.orders().items().size()),
                number(settings.stock()));
        out.printf(
                "%d workers with %d threads each for %d s, lease %s, %s at %s%n",
                settings.workers(),
                settings.threads(),
                settings.seconds(),
                Text.seconds(settings.leaseMillis() * 1_000),
                servers.name(),
                Workshop.hidden(servers.uri()));
        servers.layout().forEach(line -> out.println("  " + line));
        if (page != null) {
            out.println("live page: " + page + " (until the run ends; --seconds 300 gives you more time)");
            out.println("Prometheus targets: " + page + "targets");
        }
        out.flush();
    }

    /**
     * Prints the state after the run, with the verdict if it has one.
     *
     * @param saved says where the page was saved, if there was one
     */
    void result(LiveState last, @Nullable String saved) {
        out.println();
        table(last);
        out.println();
        if (!last.omitted().isEmpty()) out.println("  " + last.omitted());
        last.events().stream()
                .filter(event -> !event.kind().equals("info"))
                .forEach(event -> out.printf("  %6.2f s  %s%n", event.at(), event.text()));
        out.println();
        last.verdict().forEach(finding -> finding.print(out));
        out.println();
        if (saved != null) out.println(saved);
        out.println(
                switch (last.phase()) {
                    case "passed" -> "All checks passed.";
                    case "failed" -> "A check failed.";
                    default -> "The run was stopped, so nothing was checked.";
                });
        out.flush();
    }

    private void table(LiveState last) {
        out.printf(ROW, "", "", "locks", "wait p50", "wait p99", "wait max", "local", "pub/sub", "leases", "stale");
        out.printf(ROW, "worker", "orders", "acquired", "(ms)", "(ms)", "(ms)", "handoffs", "grants", "lost", "writes");
        for (LiveState.Worker worker : last.workers()) {
            boolean gone = worker.state().equals("killed") || worker.state().equals("dead");
            row(worker.worker() + (gone ? " (" + worker.state() + ")" : ""), worker.totals());
        }
        LiveState.Totals totals = last.totals();
        row("all", totals);
        out.printf(
                "  %s accepted, %s rejected (out of stock), %s; %s orders per second on average%n",
                number(totals.accepted()),
                number(totals.rejected()),
                Text.count(totals.duplicates(), "duplicate"),
                last.figures().rate());
    }

    private void row(String name, LiveState.Totals totals) {
        out.printf(
                ROW,
                name,
                number(totals.operations()),
                number(totals.holds()),
                millis(totals.waits().p50()),
                millis(totals.waits().p99()),
                millis(totals.waits().max()),
                number(totals.arrivals().local()),
                number(totals.arrivals().message()),
                number(totals.losses()),
                number(totals.refused()));
    }
}
