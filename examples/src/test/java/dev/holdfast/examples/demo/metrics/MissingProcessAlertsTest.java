package dev.holdfast.examples.demo.metrics;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The alerts when a process hangs, ends or restarts. Skipped without promtool. */
@Tag("long")
@Timeout(180)
final class MissingProcessAlertsTest {

    private static final String NOT_ANSWERING = "ALERTS{alertname='HoldfastProcessNotAnswering', alertstate='firing'}";

    private final Timeline timeline = new Timeline();

    @TempDir
    Path directory;

    private void verify() throws Exception {
        timeline.verify(
                directory,
                Dashboard.DIRECTORY.resolve("alerts.yml").toRealPath().toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis_resets_total",
                "lock_held",
                "election_leading",
                "fence_admitted_total",
                "counter_repeated_total",
                "rate_limited_total"
            })
    void aProcessIsReportedAfterFiveMinutesWithoutAScrape(String meter) throws Exception {
        timeline.series("up{job='shop', instance='a'}", "1x9 0x10")
                .series("holdfast_" + meter + "{job='shop', instance='a'}", "0x9 stale")
                .expect(14, NOT_ANSWERING, Map.of())
                .expect(15, "count(" + NOT_ANSWERING + ")", 1);
        verify();
    }

    @Test
    void theAlertOutlastsADayAndResolvesWhenTheProcessAnswersOrIsRemoved() throws Exception {
        timeline.series("up{instance='recovered'}", "1x9 0x1599 1")
                .series("holdfast_lock_held{instance='recovered'}", "1x9 stale")
                .series("up{instance='removed'}", "1x9 0x1599 stale")
                .series("holdfast_lock_held{instance='removed'}", "1x9 stale")
                .expect(1610, "sum(count_over_time(" + NOT_ANSWERING + "[2d]))", 2 * (1600 - 5))
                .expect(1610, NOT_ANSWERING, Map.of());
        verify();
    }

    @Test
    void quickRestartsRemovedTargetsOtherApplicationsAndPushedMetricsAreNotReported() throws Exception {
        timeline.series("up{job='shop', instance='restarted'}", "1x9 0x3 1x20")
                .series("holdfast_lock_held{job='shop', instance='restarted'}", "1x9 stale")
                .series("up{job='shop', instance='removed'}", "1x9 0 0 stale")
                .series("holdfast_lock_held{job='shop', instance='removed'}", "1x9 stale")
                .series("up{job='shop', instance='proxy'}", "1x9 0x20")
                .series("up{job='node', instance='restarted'}", "1x9 0x20")
                .series("holdfast_lock_held{job='shop', instance='pushed'}", "1x9")
                .expect(30, "count_over_time(" + NOT_ANSWERING + "[1h])", Map.of());
        verify();
    }

    @ParameterizedTest
    @CsvSource({
        "HoldfastLeaseLost, holdfast_lock_lost_total, 5",
        "HoldfastRedisRestarted, holdfast_lock_grace_periods_total, 5",
        "HoldfastStaleWriteRefused, holdfast_fence_refused_total, 5",
        "HoldfastRenewalFailing, holdfast_lock_renewal_failures_total, 5",
        "HoldfastRedisRefusing, holdfast_redis_failures_total, 5",
        "HoldfastCallsFailing, holdfast_lock_acquire_seconds_count, 5",
        "HoldfastCallsFailing, holdfast_counter_failed_total, 5",
        "HoldfastLeaseAbandoned, holdfast_lock_abandoned_total, 60"
    })
    void recentEventsOutliveTheirProcessAndOldEventsStaySilent(String alert, String counter, int minutes)
            throws Exception {
        String series = counter + "{instance='%s', kind='refused', outcome='failed'}";
        String firing = "ALERTS{alertname='" + alert + "', alertstate='firing', instance=~'%s'}";
        timeline.series(series.formatted("recent-alive"), "_x70 3x70")
                .series(series.formatted("recent-ended"), "_x70 3 stale")
                .series(series.formatted("recent-restarted"), "_x70 3 0x70")
                .series(series.formatted("recent-increase-ended"), "7x69 9 stale")
                .series(series.formatted("old-alive"), "7x140")
                .series(series.formatted("old-ended"), "7x70 stale")
                .series(series.formatted("old-restarted"), "7x70 0x70")
                .series(series.formatted("old-gap"), "7x70 stale _x50 7x20")
                .series(series.formatted("old-gap-ended"), "7x70 stale _x20 7 stale")
                .expect(70 + minutes - 2, "count(" + firing.formatted("recent.*") + ")", 4)
                .expect(70 + minutes + 1, firing.formatted("recent.*"), Map.of())
                .expect(140, "count_over_time(" + firing.formatted("old.*") + "[75m])", Map.of());
        verify();
    }

    @ParameterizedTest
    @CsvSource({
        "holdfast_lock_acquire_seconds_count, holdfast_lock_acquire_seconds_count",
        "holdfast_counter_failed_total, holdfast_counter_combined_calls_sum"
    })
    void anEndedProcessIsReportedOnlyIfMostOfItsCallsFailed(String failures, String successes) throws Exception {
        timeline.series(failures + "{instance='brief', outcome='failed'}", "_x10 1 stale")
                .series(successes + "{instance='brief', outcome='acquired'}", "_x10 100 stale")
                .series(failures + "{instance='shutdown', outcome='failed'}", "_x10 1 stale")
                .series(successes + "{instance='shutdown', outcome='acquired'}", "0+100x10 stale")
                .series(failures + "{instance='failing', outcome='failed'}", "_x10 100 stale")
                .series(successes + "{instance='failing', outcome='acquired'}", "_x10 1 stale")
                .expect(
                        20,
                        "count by (instance) (count_over_time(ALERTS{alertstate='firing'}[1h]))",
                        Map.of("{instance='failing'}", 1));
        verify();
    }
}
