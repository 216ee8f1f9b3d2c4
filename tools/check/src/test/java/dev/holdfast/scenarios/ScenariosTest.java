package dev.holdfast.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.holdfast.scenarios.Runner.Result;
import dev.holdfast.scenarios.Scenario.Harm;
import dev.holdfast.scenarios.Scenario.Primitive;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Holdfast suffers no harm beyond what {@link Tolerance} lists. Redisson's outcome is recorded, and never fails a test.
 *
 * <p>In the states {@code rarely-used} and {@code late-rival}, a name is granted while Redis loses writes. Their control is {@code
 * unprotected-lock}, with a grace period of zero: unless it gets a second holder, the event fails.
 */
final class ScenariosTest {

    /** Two cores keep up with about this many scenarios at a time. */
    private static final int CONCURRENT_SCENARIOS = 150;

    private static final int CONCURRENT_EVENTS = 6;

    @TestFactory
    @Tag("scenarios")
    @Tag("gate")
    List<DynamicTest> holdfastSurvives() throws IOException {
        String selection = System.getProperty("holdfast.scenarios", "gate");
        List<Scenario> scenarios =
                selection.equals("gate") ? gate() : Scenario.matching(Scenario.all(), List.of(selection.split(",")));
        Map<Event, List<Scenario>> byEvent =
                scenarios.stream().collect(groupingBy(Scenario::event, TreeMap::new, toList()));
        ExecutorService events = Executors.newFixedThreadPool(
                Math.max(1, Math.min(CONCURRENT_EVENTS, CONCURRENT_SCENARIOS * byEvent.size() / scenarios.size())));
        // This event has few scenarios and mostly waits, so it runs beside the others.
        ExecutorService hang = Executors.newSingleThreadExecutor();
        List<Result> reported = new ArrayList<>();
        List<DynamicTest> tests = new ArrayList<>();
        byEvent.forEach((event, rows) -> {
            Future<List<Result>> results = (event == Event.HANG_AND_MOVE ? hang : events)
                    .submit(() -> Runner.run(event, rows, Deployment::new));
            tests.add(dynamicTest(Scenario.label(event), () -> {
                reported.addAll(results.get());
                Report.LOOPBACK.write(reported);
                assertPassed(results.get());
                assertGrantsWereLost(results.get());
            }));
        });
        events.shutdown();
        hang.shutdown();
        return tests;
    }

    @Test
    void theGateHasEveryValueOfTheTable() throws IOException {
        assertThat(values(gate())).containsAll(values(Scenario.all()));
    }

    @Test
    void theManualShowsEveryEventAndOnlyToleratedHarm() throws IOException {
        assertManualShows(Report.LOOPBACK, Scenario.all());
    }

    static void assertManualShows(Report report, List<Scenario> scenarios) throws IOException {
        List<String> worst = EventTable.lines(
                report.title,
                scenarios.stream()
                        .map(each -> new Result(
                                each, Tolerance.of(each).stream().collect(toMap(harm -> harm, harm -> "")), Map.of()))
                        .toList());
        List<String> manual = Files.readAllLines(Path.of("../../docs/contributing/measurements.md")).stream()
                .dropWhile(line -> !line.equals(worst.get(0)))
                .takeWhile(line -> !line.isEmpty())
                .toList();
        assertThat(manual).zipSatisfy(worst, (shown, tolerated) -> {
            assertThat(cells(shown).get(0)).isEqualTo(cells(tolerated).get(0));
            assertThat(cells(shown)).zipSatisfy(cells(tolerated), (cell, limit) -> {
                if (cell.equals("ok")) assertThat(limit).isNotEqualTo("-");
                else assertThat(cell.split(", ", -1)).isSubsetOf(limit.split(", ", -1));
            });
        });
    }

    /** The cells of a row, without Redisson's. */
    private static List<String> cells(String row) {
        return List.of(row.substring(0, row.lastIndexOf(" | ")).split(" \\| ", -1));
    }

    /** Otherwise the lost window was missed, and the other rows prove nothing. */
    static void assertGrantsWereLost(List<Result> results) {
        List<Result> controls = results.stream()
                .filter(each -> each.scenario().primitive() == Primitive.UNPROTECTED_LOCK)
                .toList();
        if (!controls.isEmpty())
            assertThat(controls)
                    .as("rarely used locks with a grace period of zero")
                    .anyMatch(each -> each.holdfast().containsKey(Harm.SECOND_HOLDER));
    }

    private static List<Enum<?>> values(List<Scenario> scenarios) {
        return scenarios.stream()
                .flatMap(each -> Stream.<Enum<?>>of(each.event(), each.state(), each.connection(), each.primitive()))
                .distinct()
                .toList();
    }

    static void assertPassed(List<Result> results) {
        String failures = results.stream()
                .filter(each -> !each.passed())
                .map(Report::line)
                .collect(joining("\n"));
        if (!failures.isEmpty()) fail(failures);
    }

    private static List<Scenario> gate() throws IOException {
        try (InputStream in = ScenariosTest.class.getResourceAsStream("gate.txt")) {
            return Scenario.matching(
                    Scenario.all(),
                    new String(in.readAllBytes(), UTF_8)
                            .lines()
                            .filter(line -> !line.isBlank() && !line.startsWith("#"))
                            .toList());
        }
    }
}
