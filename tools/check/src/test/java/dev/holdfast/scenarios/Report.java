package dev.holdfast.scenarios;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import dev.holdfast.scenarios.Runner.Result;
import dev.holdfast.scenarios.Scenario.Harm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Writes {@code rows.txt}, with a line per scenario, and {@code events.md}, the table of {@code docs/safety.md}. */
final class Report {

    private Report() {}

    static Path file(String name) throws IOException {
        return Files.createDirectories(Path.of("target", "scenarios")).resolve(name);
    }

    static void write(List<Result> results) throws IOException {
        Files.write(file("rows.txt"), results.stream().map(Report::line).toList());
        List<String> table = new ArrayList<>(List.of("| event | Holdfast | Redisson |", "| --- | --- | --- |"));
        results.stream()
                .collect(groupingBy(each -> each.scenario().event(), TreeMap::new, toList()))
                .forEach((event, rows) -> table.add("| %s | %s | %s |"
                        .formatted(event.description, cell(rows, Result::holdfast), cell(rows, Result::redisson))));
        Files.write(file("events.md"), table);
    }

    static String line(Result result) {
        return "%s %s  Holdfast: %s  Redisson: %s"
                .formatted(verdict(result), result.scenario(), details(result.holdfast()), details(result.redisson()));
    }

    /** A row is "worse" if Redisson happened to escape a harm that counts as unavoidable. */
    private static String verdict(Result result) {
        if (!result.passed()) return "FAIL";
        return result.redisson().isEmpty() && !result.holdfast().isEmpty() ? "worse" : "pass";
    }

    private static String details(Map<Harm, String> harms) {
        return harms.isEmpty() ? "ok" : harms.toString().replaceAll("\\s+", " ");
    }

    /** Each harm, with the states in which any connection or primitive suffered it. */
    private static String cell(List<Result> rows, Function<Result, Map<Harm, String>> library) {
        List<String> parts = new ArrayList<>();
        for (Harm harm : Harm.values()) {
            String states = rows.stream()
                    .filter(each -> library.apply(each).containsKey(harm))
                    .map(each -> each.scenario().state())
                    .distinct()
                    .sorted()
                    .map(Scenario::label)
                    .collect(joining(", "));
            if (!states.isEmpty()) parts.add(Scenario.label(harm) + " (" + states + ")");
        }
        return parts.isEmpty() ? "ok" : String.join("; ", parts).replace('-', ' ');
    }
}
