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

/** The table of {@code docs/safety.md}: the harm that a run saw. */
final class EventTable {

    private EventTable() {}

    static List<String> lines(List<Result> results) {
        List<String> lines = new ArrayList<>(List.of(
                "| event | Holdfast: defaults | grace period | exactly-once counter | durable lock or counter | Redisson: defaults |",
                "| --- | --- | --- | --- | --- | --- |"));
        results.stream()
                .collect(groupingBy(each -> each.scenario().event(), TreeMap::new, toList()))
                .forEach((event, rows) -> lines.add("| %s | %s | %s | %s | %s | %s |"
                        .formatted(
                                event.description,
                                holdfast(rows, Column.DEFAULTS),
                                holdfast(rows, Column.GRACE_PERIOD),
                                holdfast(rows, Column.EXACTLY_ONCE),
                                holdfast(rows, Column.DURABLE),
                                cell(union(rows, each -> each.redisson().keySet())))));
        return lines;
    }

    private enum Column {
        DEFAULTS,
        GRACE_PERIOD,
        EXACTLY_ONCE,
        DURABLE,
        /** The control and plain locks, whose harm would hide what the defaults protect. */
        NONE;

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
