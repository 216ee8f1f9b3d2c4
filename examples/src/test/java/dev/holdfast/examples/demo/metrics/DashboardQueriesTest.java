package dev.holdfast.examples.demo.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the panels for an incident show, and what they omit. Skipped without promtool. */
@Tag("long")
@Timeout(120)
final class DashboardQueriesTest {

    private final Timeline timeline = new Timeline();

    @TempDir
    Path directory;

    private static List<String> queries(String panel) throws IOException {
        return Dashboard.read().queries("4m", "15m").stream()
                .filter(query -> query.panel().equals(panel))
                .map(Dashboard.Query::expression)
                .toList();
    }

    /** The query of the first panel with this title. */
    private static String query(String panel) throws IOException {
        return queries(panel).get(0);
    }

    private static String labels(String instance, String group) {
        return "{job='shop', instance='%s', group='%s'}".formatted(instance, group);
    }

    @ParameterizedTest
    @CsvSource({
        "ended, _x20 3x3 stale, 3",
        "restarted, _x20 3x3 0x6, 3",
        "new counter, _x20 3x10, 3",
        "old counter, 7x20 9x9, 2",
        "events before and after a restart, _x16 0 0 2x4 0 0 1x5, 3",
        "old events, 7x30, 0",
        "old events and ended, 7x20 stale, 0",
        "old events and restarted, 7x20 0x9, 0",
        "old events and a scrape gap, 7x5 _x14 7x10, 0"
    })
    void tilesCountTheEventsOfTheSelectedRange(String process, String values, int events) throws Exception {
        for (String counter : List.of("lock_lost", "fence_refused", "redis_failures"))
            timeline.series("holdfast_" + counter + "_total" + labels(process, "order"), values);
        for (String tile : List.of("Leases lost", "Stale writes refused", "Redis failures"))
            timeline.expect(30, "round(" + query(tile) + ")", events);
        timeline.verify(directory);
    }

    @Test
    void aProcessWithLockOrRedisMetersIsCountedOnceAndListed() throws Exception {
        timeline.series("holdfast_lock_held{job='locks', instance='a'}", "0")
                .series("holdfast_redis_resets_total{job='redis', instance='b'}", "0")
                .series("holdfast_redis_resets_total{job='shop', instance='c'}", "0")
                .series("holdfast_lock_held" + labels("c", "order"), "0")
                .series("up{job='node', instance='d'}", "1")
                .expect(0, query("Processes"), 3);
        List<String> variables = Dashboard.read()
                .variables()
                .filter(variable -> Dashboard.text(variable, "name").matches("job|instance"))
                .map(variable -> Dashboard.asSent(Dashboard.text(variable.getAsJsonObject("query"), "query")))
                .toList();
        assertThat(variables).hasSize(2);
        for (String variable : variables)
            timeline.expect(0, variable.replaceAll("label_values\\((.+), (\\w+)\\)", "count(group by ($2) ($1))"), 3);
        timeline.verify(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"holdfast_lock_held", "holdfast_redis_resets_total"})
    void notAnsweringCountsHoldfastTargetsForAnHour(String meter) throws Exception {
        String query = query("Not answering");
        timeline.series("up{job='shop', instance='hung'}", "1x9 0x70")
                .series(meter + labels("hung", "order"), "0x9 stale")
                .series(meter + labels("hung", "cart"), "0x9 stale")
                .series("up{job='shop', instance='removed'}", "1x9 stale")
                .series(meter + labels("removed", "order"), "0x9 stale")
                .series("up{job='node', instance='hung'}", "0x80")
                .expect(9, query, 0)
                .expect(10, query, 1)
                .expect(68, query, 1)
                .expect(70, query, Map.of())
                .verify(directory);
    }

    @ParameterizedTest
    @CsvSource({"Who waits, holdfast_lock_waiting_longest_seconds", "Who holds, holdfast_lock_held_longest_seconds"})
    void theFiveLongestAreNamedAndIdleProcessesAreNot(String panel, String gauge) throws Exception {
        Map<String, Integer> longest = new HashMap<>();
        for (int seconds = 1; seconds <= 6; seconds++) {
            String labels = labels("p" + seconds, "order");
            timeline.series(gauge + labels, "0 " + seconds);
            if (seconds > 1) longest.put(labels, seconds);
        }
        timeline.expect(0, query(panel), Map.of())
                .expect(1, query(panel), longest)
                .verify(directory);
    }

    @Test
    void holdPanelsOmitOnlyTheElectionGroupOfTheLeader() throws Exception {
        String held = "holdfast_lock_held_longest_seconds";
        List<String> charts = queries("Longest hold now");
        timeline.series("holdfast_election_leading" + labels("a", "jobs"), "1")
                .series("holdfast_election_leading" + labels("b", "jobs"), "0")
                .series(held + labels("a", "jobs"), "900")
                .series(held + labels("a", "order"), "120")
                .series(held + labels("b", "jobs"), "30")
                .expect(0, query("Who holds"), Map.of(labels("a", "order"), 120, labels("b", "jobs"), 30))
                .expect(0, charts.get(0), Map.of("{group='order'}", 120, "{group='jobs'}", 30))
                .expect(0, charts.get(1), Map.of("{job='shop', instance='a'}", 120, "{job='shop', instance='b'}", 30))
                .verify(directory);
    }

    @ParameterizedTest
    @CsvSource({
        "Longest finished wait, holdfast_lock_acquire",
        "Renewal lag, holdfast_lock_renewal_lag",
        "Stalled streams, holdfast_sequencer_standing"
    })
    void aMaximumIsShownWhetherItIsScrapedOrPushedThroughOtlp(String panel, String timer) throws Exception {
        String highest = "max(" + query(panel) + ")";
        timeline.series(timer + "_seconds_max" + labels("scraped", "order"), "3 3")
                .series(timer + "_max_seconds" + labels("pushed", "order"), "2 7")
                .expect(0, highest, 3)
                .expect(1, highest, 7)
                .verify(directory);
    }

    @Test
    void theLongestFinishedWaitIsExactAndThenExpires() throws Exception {
        String query = query("Longest finished wait");
        timeline.series("holdfast_lock_acquire_seconds_max" + labels("a", "order"), "0 11 0x8")
                .series("holdfast_lock_acquire_seconds_max" + labels("b", "order"), "2x10")
                .expect(3, query, Map.of("{group='order'}", 11))
                .expect(10, query, Map.of("{group='order'}", 2))
                .verify(directory);
    }
}
