package dev.holdfast.scenarios;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The README's comparison is an excerpt of the table that the scenarios generate. */
final class ReadmeComparisonTest {

    @Test
    void bothLibrariesShowTheSameKindsOfHarmFromTheSafetyPage() throws IOException {
        List<List<String>> excerpts = table("docs/reference/safety.md", Report.LOOPBACK.title).stream()
                .map(row -> List.of(row.get(0), excerpt(row.get(1)), excerpt(row.get(row.size() - 1))))
                .toList();
        assertThat(table("README.md", "fault")).isNotEmpty().isSubsetOf(excerpts);
    }

    private static String excerpt(String cell) {
        String harms = Stream.of("second holder", "lost lease", "blocked lock")
                .filter(cell::contains)
                .collect(joining(", "));
        return harms.isEmpty() ? "ok" : harms;
    }

    /** The cells of each row, without remarks in parentheses. */
    private static List<List<String>> table(String page, String title) throws IOException {
        return Files.readAllLines(Path.of("../..", page)).stream()
                .dropWhile(line -> !line.startsWith("| " + title + " |"))
                .takeWhile(line -> !line.isEmpty())
                .skip(2)
                .map(line -> line.substring(2, line.length() - 2).replaceAll(" \\([^|]*\\)", ""))
                .map(line -> List.of(line.split(" \\| ", -1)))
                .toList();
    }
}
