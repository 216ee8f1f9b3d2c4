package dev.holdfast.scenarios;

import dev.holdfast.scenarios.Runner.Result;
import dev.holdfast.scenarios.Scenario.Harm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes {@code rows.txt}, with a line per scenario, and {@code events.md}, a table of {@code docs/contributing/measurements.md}. */
enum Report {
    LOOPBACK("scenarios", "event"),
    NETWORK("network", "on real TCP");

    private final String folder;

    /** The first cell of the table, by which it is found in the manual. */
    final String title;

    Report(String folder, String title) {
        this.folder = folder;
        this.title = title;
    }

    Path file(String name) throws IOException {
        return Files.createDirectories(Path.of("target", folder)).resolve(name);
    }

    void write(List<Result> results) throws IOException {
        Files.write(file("rows.txt"), results.stream().map(Report::line).toList());
        Files.write(file("events.md"), EventTable.lines(title, results));
    }

    static String line(Result result) {
        return "%s %s  Holdfast: %s  Redisson: %s"
                .formatted(verdict(result), result.scenario(), details(result.holdfast()), details(result.redisson()));
    }

    /** A row is "worse" if Redisson happened to escape a harm that is tolerated. */
    private static String verdict(Result result) {
        if (!result.passed()) return "FAIL";
        return result.redisson().isEmpty() && !result.holdfast().isEmpty() ? "worse" : "pass";
    }

    private static String details(Map<Harm, String> harms) {
        return harms.isEmpty() ? "ok" : harms.toString().replaceAll("\\s+", " ");
    }
}
