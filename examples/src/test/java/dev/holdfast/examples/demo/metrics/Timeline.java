package dev.holdfast.examples.demo.metrics;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A promtool test with one sample and one rule evaluation per minute. */
final class Timeline {

    private final List<Map<String, String>> series = new ArrayList<>();
    private final List<Map<String, Object>> expectations = new ArrayList<>();

    /** Adds a series in promtool's notation: {@code 3x2} is three samples, and {@code _x2} is two missing samples. */
    Timeline series(String name, String values) {
        series.add(Map.of("series", name, "values", values));
        return this;
    }

    /** Expects exactly these samples, keyed by their labels. */
    Timeline expect(int minute, String query, Map<String, Integer> samples) {
        List<Map<String, Object>> expected = samples.entrySet().stream()
                .map(each -> Map.<String, Object>of("labels", each.getKey(), "value", each.getValue()))
                .toList();
        expectations.add(Map.of("expr", query, "eval_time", minute + "m", "exp_samples", expected));
        return this;
    }

    Timeline expect(int minute, String query, int value) {
        return expect(minute, query, Map.of("{}", value));
    }

    void verify(Path directory, String... ruleFiles) throws IOException, InterruptedException {
        Map<String, Object> test = Map.of("interval", "1m", "input_series", series, "promql_expr_test", expectations);
        Map<String, Object> file =
                Map.of("rule_files", List.of(ruleFiles), "evaluation_interval", "1m", "tests", List.of(test));
        Files.writeString(directory.resolve("test.yml"), new Gson().toJson(file));
        Promtool.isContent(directory, "test rules test.yml");
    }
}
