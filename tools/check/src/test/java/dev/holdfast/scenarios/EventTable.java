package dev.holdfast.scenarios;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import dev.holdfast.scenarios.Runner.Result;
import dev.holdfast.scenarios.Scenario.Harm;
import dev.holdfast.scenarios.Scenario.Primitive;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A table of {@code docs/contributing/measurements.md}: the harm that a run saw. */
final class EventTable {

    private EventTable() {}

    /** Has only the columns that some result belongs to. */
    static List<String> lines(String title, List<Result> results) {
        List<Column> columns = results.stream()
                .map(Column::of)
                .filter(column -> column != Column.NONE)
                .distinct()
                .sorted()
                .toList();
        List<String> lines = new ArrayList<>();
        lines.add(row(title, columns.stream().map(column -> column.heading), "Redisson: defaults"));
        lines.add(row("---", columns.stream().map(column -> "---"), "---"));
        results.stream()
                .collect(groupingBy(each -> each.scenario().event(), TreeMap::new, toList()))
                .forEach((event, rows) -> lines.add(row(
                        event.description,
                        columns.stream().map(column -> holdfast(rows, column)),
                        cell(union(rows, each -> each.redisson().keySet())))));
        return lines;
    }

    private static String row(String event, Stream<String> holdfast, String redisson) {
        return "| " + event + holdfast.map(cell -> " | " + cell).collect(joining()) + " | " + redisson + " |";
    }

    private enum Column {
        DEFAULTS("Holdfast: defaults"),
        GRACE_PERIOD("locks and permits with a grace period"),
        EXACTLY_ONCE("exactly-once counter"),
        DURABLE("durable lock or counter"),
        /** The control and plain locks, whose harm would hide what the defaults protect. */
        NONE("");

        final String heading;

        Column(String heading) {
            this.heading = heading;
        }

        static Column of(Result row) {
            Primitive primitive = row.scenario().primitive();
            if (primitive == Primitive.UNPROTECTED_LOCK || primitive == Primitive.PLAIN_LOCK) return NONE;
            if (primitive.hasGracePeriod()) return GRACE_PERIOD;
            if (primitive.isDurable()) return DURABLE;
            return primitive.isExactlyOnce() ? EXACTLY_ONCE : DEFAULTS;
        }
    }

    private static String holdfast(List<Result> all, Column column) {
        List<Result> rows =
                all.stream().filter(each -> Column.of(each) == column).toList();
        if (rows.isEmpty()) return "-";
        return cell(union(rows, each -> each.holdfast().keySet()));
    }

    private static Set<Harm> union(List<Result> rows, Function<Result, Set<Harm>> harms) {
        Set<Harm> union = EnumSet.noneOf(Harm.class);
        for (Result row : rows) union.addAll(harms.apply(row));
        return union;
    }

    private static String cell(Set<Harm> seen) {
        String cell = seen.stream().map(Scenario::label).collect(joining(", "));
        return cell.isEmpty() ? "ok" : cell.replace('-', ' ');
    }
}
