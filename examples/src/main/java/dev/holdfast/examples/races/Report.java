package dev.holdfast.examples.races;

import static dev.holdfast.examples.common.Text.number;

import dev.holdfast.examples.races.gallery.Card;
import dev.holdfast.examples.races.gallery.Race;
import dev.holdfast.examples.races.run.Code;
import dev.holdfast.examples.races.run.Result;
import dev.holdfast.examples.races.run.Track.Side;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** What {@code ./demo races} prints. */
final class Report {

    private static final String ROW = "  %-18s %11s %9s %9s   %9s %8s %9s %8s%n";

    private static final String INDENT = " ".repeat(12);
    private static final Pattern LARGE = Pattern.compile("\\d{4,18}");
    private static final int WIDTH = 120;

    private final PrintWriter out;

    Report(PrintWriter out) {
        this.out = out;
    }

    /** One line for each race. */
    void list(List<Race> races) {
        for (Race race : races) {
            out.printf("  %-18s %s%n", race.card().name(), race.card().title());
        }
        out.flush();
    }

    /** Prints what the race is about, the lines that matter, and the outcome. */
    void lesson(Race race, Result result) {
        Card card = race.card();
        Source source = Source.of(race);
        out.println();
        out.println(card.name() + ": " + card.title());
        out.println("  " + card.trouble());
        out.println("  " + card.cure());
        side("naive ", source.keyLine(Code.NAIVE), result.naive());
        side("fixed ", source.keyLine(Code.REMEDY), result.remedy());
        if (result.runs() > 1) {
            out.println("  " + pressure(result));
        }
        out.flush();
    }

    private void side(String name, Source.KeyLine keyLine, Side side) {
        String line = "    " + name + "  " + keyLine.statement();
        String remark = "// " + keyLine.remark();
        boolean fits = line.length() + 2 + remark.length() <= WIDTH;
        out.println(fits ? line + "  " + remark : line + System.lineSeparator() + INDENT + remark);
        out.println(INDENT + summary(side));
    }

    private static String summary(Side side) {
        return side.failure() != null
                ? "failed: " + side.failure()
                : number(side.attempts()) + " attempts, " + (side.wrong() == 0 ? "none" : number(side.wrong()))
                        + " wrong: " + grouped(side.finding()) + (side.shown() == 0 ? " (inconclusive)" : "");
    }

    /** Groups the digits of larger numbers, as everywhere else in the output. */
    private static String grouped(String finding) {
        return LARGE.matcher(finding).replaceAll(found -> number(Long.parseLong(found.group())));
    }

    private static String pressure(Result result) {
        return (result.lost() ? "The race first showed" : "The race did not show even")
                + " in run " + result.runs() + ", with " + result.pressure().threads() + " threads per JVM"
                + (result.naive().widened()
                        ? " and a delay of " + result.pressure().gapMicros() + " microseconds in the race window"
                        : "")
                + ".";
    }

    /** Prints all results side by side, and whether every remedy held. */
    void table(List<Result> results) {
        out.println();
        out.printf(ROW, "", "naive", "lost or", "", "fixed", "lost or", "", "speed");
        out.printf(ROW, "race", "attempts", "wrong", "per s", "attempts", "wrong", "per s", "ratio");
        results.forEach(this::row);
        notes(results);
        long held = results.stream().filter(Result::passed).count();
        out.println();
        out.println(
                held == results.size()
                        ? "All fixes passed: no result was lost or wrong."
                        : "A fix or a run failed: see above.");
        out.flush();
    }

    private void row(Result result) {
        Side naive = result.naive();
        Side remedy = result.remedy();
        String mark = result.lost() ? "" : " *";
        out.printf(
                ROW,
                result.card().name() + mark,
                number(naive.attempts()),
                outcome(naive),
                number(Math.round(naive.perSecond())),
                number(remedy.attempts()),
                outcome(remedy),
                number(Math.round(remedy.perSecond())),
                factor(result.factor()));
    }

    private static String outcome(Side side) {
        if (side.failure() != null) {
            return "failed";
        }
        return side.shown() == 0 && side.wrong() == 0 ? "no data" : number(side.wrong());
    }

    /** A dash if one version made no attempt, because there is no factor then. */
    private static String factor(double factor) {
        return Double.isFinite(factor) ? String.format(Locale.ROOT, "%.2f", factor) : "-";
    }

    private void notes(List<Result> results) {
        if (results.stream().anyMatch(result -> !result.lost())) {
            out.println("  * the race did not show, even under more load; try more --threads or --seconds");
        }
        results.stream()
                .filter(result -> result.runs() > 1 && result.lost())
                .forEach(result -> out.println("  " + result.card().name() + ": " + pressure(result)));
    }
}
