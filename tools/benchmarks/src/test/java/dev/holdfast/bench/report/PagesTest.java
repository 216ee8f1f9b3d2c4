package dev.holdfast.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.bench.report.Figures.WorkFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PagesTest {

    private static final Path DOCS = Path.of("../../docs").toAbsolutePath().normalize();

    @TempDir
    Path directory;

    /** After a change of the pages: {@code ./demo bench --render docs/performance/figures.json}. */
    @Test
    void pagesOfTheManualAreWhatTheirStoredFiguresGive() throws IOException {
        Pages.write(Figures.read(DOCS.resolve("performance/figures.json")), directory.resolve("performance.md"));
        try (Stream<Path> written = Files.walk(directory)) {
            assertThat(written.filter(Files::isRegularFile).toList())
                    .hasSizeGreaterThan(10)
                    .allSatisfy(file ->
                            assertThat(DOCS.resolve(directory.relativize(file))).hasSameTextualContentAs(file));
        }
        try (Stream<Path> plots = Files.list(DOCS.resolve("performance"))) {
            assertThat(plots)
                    .as("left over from an earlier run")
                    .allSatisfy(
                            plot -> assertThat(directory.resolve("performance").resolve(plot.getFileName()))
                                    .exists());
        }
    }

    @Test
    void firstPageComparesTheLibrariesInWords() throws IOException {
        assertThat(overview(Map.of("Holdfast", 6_000.0, "Redisson", 3_000.0, "bare Lettuce", 7_000.0)))
                .contains("measured by `./demo bench --quick`")
                .contains("|  | Holdfast | Redisson | bare Lettuce |")
                .contains("#increment-1) | 6 000 (0.25) | 3 000 (0.25) | 7 000 (0.25) |")
                .doesNotContain("behind", "added to each round trip");
    }

    @Test
    void firstPageNamesWhereAnotherLibraryIsAhead() throws IOException {
        assertThat(overview(Map.of("Holdfast", 6_000.0, "Redisson", 7_500.0)))
                .contains(
                        "## Where Holdfast is behind\n\n- Increment one counter, 1 thread: 20 % slower than Redisson\n");
    }

    @Test
    void smallDifferencesAreNoLoss() throws IOException {
        assertThat(overview(Map.of("Holdfast", 6_000.0, "Redisson", 6_100.0))).doesNotContain("behind");
    }

    private String overview(Map<String, Double> rates) throws IOException {
        Map<String, Sample> contenders = new LinkedHashMap<>();
        rates.forEach((name, rate) ->
                contenders.put(name, new Sample().with(Metric.THROUGHPUT, rate).with(Metric.P99, 250.0)));
        WorkFigures work = new WorkFigures("increment-1", "Increments", contenders, List.of());
        Path page = directory.resolve("page.md");
        Pages.write(new Figures(Map.of("command", "./demo bench --quick"), List.of(work), List.of(), List.of()), page);
        return Files.readString(page);
    }

    @Test
    void otherFilesAreRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("other.json"), "[1, 2]");
        assertThatThrownBy(() -> Figures.read(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no figures");
        Files.writeString(file, "{}");
        assertThatThrownBy(() -> Figures.read(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no figures");
    }
}
