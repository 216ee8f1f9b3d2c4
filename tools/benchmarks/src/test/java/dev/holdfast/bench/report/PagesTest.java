package dev.holdfast.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.bench.report.Figures.CurveFigures;
import dev.holdfast.bench.report.Figures.WorkFigures;
import dev.holdfast.bench.subject.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PagesTest {

    private static final Path DOCS = Path.of("../../docs").toAbsolutePath().normalize();
    private static final List<String> PAGES = List.of(Pages.PERFORMANCE, Pages.MEASUREMENTS);
    private static final String PLOTS = "contributing/measurements";

    @TempDir
    Path directory;

    /** After a change of the pages: {@code ./demo bench --render docs/contributing/measurements/figures.json}. */
    @Test
    void pagesOfTheManualAreWhatTheirStoredFiguresGive() throws IOException {
        for (String page : PAGES) {
            String text = Files.readString(DOCS.resolve(page));
            String before = text.substring(0, text.indexOf(Pages.BEGIN));
            create(page, before + Pages.BEGIN + "outdated\n" + text.substring(text.indexOf(Pages.END)));
        }
        Pages.writeManual(Figures.read(DOCS.resolve(PLOTS).resolve("figures.json")), directory);
        try (Stream<Path> written = Files.walk(directory)) {
            assertThat(written.filter(Files::isRegularFile).toList())
                    .as("the pages, the figures and up to four plots")
                    .hasSizeBetween(3, 7)
                    .allSatisfy(file ->
                            assertThat(DOCS.resolve(directory.relativize(file))).hasSameTextualContentAs(file));
        }
        try (Stream<Path> plots = Files.list(DOCS.resolve(PLOTS))) {
            assertThat(plots.map(DOCS::relativize).map(directory::resolve).toList())
                    .as("left over from an earlier run")
                    .allMatch(Files::exists);
        }
    }

    @Test
    void aPageWithoutMarksIsNotOverwritten() throws IOException {
        for (String page : PAGES) create(page, "by hand\n");
        assertThatThrownBy(() -> Pages.writeManual(new Figures(), directory))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("lacks the marks");
        for (String page : PAGES) assertThat(directory.resolve(page)).hasContent("by hand");
    }

    private void create(String page, String text) throws IOException {
        Files.createDirectories(directory.resolve(page).getParent());
        Files.writeString(directory.resolve(page), text);
    }

    @Test
    void firstPageComparesTheLibrariesInWords() throws IOException {
        assertThat(overview(Map.of("Holdfast", 6_000.0, "Redisson", 3_000.0, "bare Lettuce", 7_000.0)))
                .contains("One run of `./demo bench --quick`")
                .contains("|  | Holdfast | Redisson | bare Lettuce |")
                .contains("1 thread | 6 000 (0.25) | 3 000 (0.25) | 7 000 (0.25) |")
                .doesNotContain("behind", "RTT", "Fleets");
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

    @Test
    void retryOnlyClientsArePeersAndThePlainLockIsComparedToo() throws IOException {
        assertThat(overview(Map.of("Holdfast", 6_000.0, "Holdfast, plain lock", 4_000.0, "Spring (default)", 8_000.0)))
                .contains("25 % slower than Spring (default); plain lock 50 % slower than Spring (default)\n");
    }

    @Test
    void rowsWithAddedLatencyAndFleetsAreComparedToo() throws IOException {
        Figures figures = new Figures();
        Map<String, Sample> rates = Map.of(
                "Holdfast", new Sample().with(Metric.THROUGHPUT, 400).with(Metric.P99, 3_000),
                "ShedLock", new Sample().with(Metric.THROUGHPUT, 400).with(Metric.P99, 2_000));
        figures.works().add(new WorkFigures("uncontended-1+1 ms", "", rates, List.of()));
        Map<Integer, Map<String, Sample>> points = new TreeMap<>();
        for (int clients : List.of(10, 1_000)) {
            points.put(clients, Map.of("Holdfast", fleet(clients / 5.0, 2), "Redisson", fleet(clients / 10.0, 3)));
        }
        figures.curves().add(new CurveFigures("fleet-single-waiting", "Waiting", "clients", points));
        assertThat(overview(figures))
                .contains("- Lock and unlock, 1 thread, +1 ms RTT: p99 50 % above ShedLock\n")
                .contains("| One server, waiting | 2 / 200 | 1 / 100 | - (-) | - (-) | 2 (3) |")
                .contains("- Fleets, where Redisson costs less: One server, waiting (commands)\n");
        assertThat(directory.resolve(PLOTS + "/fleet-single-waiting-command-rate.svg"))
                .exists();
        assertThat(directory.resolve(PLOTS + "-details.md")).doesNotExist();
    }

    @Test
    void thePerformancePageShowsVirtualThreadsAsMultiplesOfRedisson() throws IOException {
        Figures figures = new Figures();
        figures.works().add(besideRedisson("virtual-lock-own-1", 3_000, 4_000));
        figures.works().add(besideRedisson("virtual-lock-one-200", 90_000, 2_000));
        assertThat(overview(figures)).contains("- Lock, separate names, 1 virtual thread: 25 % slower than Redisson");
        assertThat(Files.readString(directory.resolve(Pages.PERFORMANCE)))
                .contains("| virtual threads | 1 | 200 |\n")
                .contains("| Lock, separate names | 3 000 (0.75) |  |\n| Lock, one name |  | 90 000 (45.0) |\n");
    }

    private static WorkFigures besideRedisson(String work, int ours, int theirs) {
        Map<String, List<Sample>> rounds = Map.of(
                "Holdfast", List.of(new Sample().with(Metric.THROUGHPUT, ours)),
                "Redisson", List.of(new Sample().with(Metric.THROUGHPUT, theirs)));
        return WorkFigures.of(work, "", rounds, List.of(Expectation.beside(Subject.REDISSON)));
    }

    @Test
    void aP99NeedsAThousandSamplesInAllRoundsTogether() throws IOException {
        assertThat(withP99(999)).contains("1 thread | 500 | 500 |").doesNotContain("behind");
        assertThat(withP99(1_000)).contains("1 thread | 500 (8.03) | 500 (2.01) |", ": p99 300 % above Redisson\n");
    }

    /** Two rounds, of which neither has enough samples by itself. */
    private String withP99(int samples) throws IOException {
        Map<String, List<Sample>> rounds = Map.of(
                "Holdfast", List.of(round(500, 8), round(samples - 500, 1)),
                "Redisson", List.of(round(500, 2), round(samples - 500, 1)));
        Figures figures = new Figures();
        figures.works().add(WorkFigures.of("uncontended-1", "", rounds, List.of()));
        return overview(figures);
    }

    private static Sample round(int samples, long millis) {
        Histogram nanos = new Histogram(3);
        nanos.recordValueWithCount(millis * 1_000_000, samples);
        return new Sample().with(Metric.THROUGHPUT, 500).withLatencies(nanos);
    }

    @Test
    void eachRowIsComparedWithItsOwnContenders() throws IOException {
        Figures figures = new Figures();
        add(
                figures,
                "start-cold",
                Metric.READY,
                Map.of("Holdfast", 900, "Holdfast/Jedis", 300, "Redisson", 600, "ShedLock/Jedis", 400));
        add(
                figures,
                "paused-waiter",
                Metric.LONGEST_WAIT,
                Map.of("Holdfast", 100, "Redisson", 5, "Redisson (fair)", 2_000));
        add(
                figures,
                "jvms-1-0ms+1 ms",
                Metric.HANDOVER,
                Map.of("Holdfast", 3_000, "Redisson", 2_500, "Redisson (fair)", 2_000));
        Map<String, Sample> perHold = Map.of(
                "Holdfast", new Sample().with(Metric.PER_HOLD, 9),
                "Redisson", new Sample().with(Metric.PER_HOLD, 150),
                "Redisson (fair)", new Sample().with(Metric.PER_HOLD, 7));
        figures.curves().add(new CurveFigures("fleet-single-lock", "", "clients", Map.of(100, perHold)));
        assertThat(overview(figures))
                .contains("| Cold start over Jedis (ms) | 300 |  |  | 400 |")
                .contains("""
                ## Where Holdfast is behind

                - Median gap when the lock moves to another JVM, +1 ms RTT: 50 % more than Redisson (fair)
                - Longest wait behind a waiter paused for 2 s: 1900 % more than Redisson
                - Cold start, new JVM to first lock: 50 % more than Redisson
                - Fleets, where Redisson costs less: Per hold, against Redisson (fair) (commands)
                """);
    }

    private static void add(Figures figures, String work, Metric metric, Map<String, Integer> values) {
        Map<String, Sample> contenders = new LinkedHashMap<>();
        values.forEach((name, value) -> contenders.put(name, new Sample().with(metric, value)));
        figures.works().add(new WorkFigures(work, "", contenders, List.of()));
    }

    private String overview(Figures figures) throws IOException {
        for (String page : PAGES) create(page, Pages.BEGIN + Pages.END);
        Pages.writeManual(figures, directory);
        return Files.readString(directory.resolve(Pages.MEASUREMENTS));
    }

    private static Sample fleet(double commands, double connections) {
        return new Sample().with(Metric.COMMAND_RATE, commands).with(Metric.CONNECTIONS, connections);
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
