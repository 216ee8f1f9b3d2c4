package dev.holdfast.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A table in Markdown. Columns without a value are left out. */
final class Table {

    private final List<List<String>> rows = new ArrayList<>();

    Table(String first, Stream<String> others) {
        row(first, others);
    }

    void row(String first, Stream<String> others) {
        rows.add(Stream.concat(Stream.of(first), others).toList());
    }

    @Override
    public String toString() {
        List<Integer> columns = IntStream.range(0, rows.get(0).size())
                .filter(column -> column == 0
                        || rows.stream()
                                .skip(1)
                                .anyMatch(row -> !row.get(column).isEmpty()))
                .boxed()
                .toList();
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows)
            lines.add(columns.stream()
                    .map(column -> row.get(column).replace("|", "\\|"))
                    .collect(Collectors.joining(" | ", "| ", " |\n")));
        lines.add(1, "| --- " + "| ---: ".repeat(columns.size() - 1) + "|\n");
        return String.join("", lines);
    }
}
