package dev.holdfast.examples.demo.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Two real scrapes, stretched to the minutes that alerts wait for.
 *
 * @param lasting whether the incident goes on: then counters rise by as much again at each scrape, and ages keep growing
 */
record Recording(Scrape before, Scrape after, boolean lasting) {

    static final int INTERVAL_SECONDS = 60;
    static final int SCRAPES = 12;

    private static final int HEALTHY_SCRAPES = 2;

    /** What Prometheus stores if every scrape after this recording fails. */
    Recording thenUnanswered() {
        return new Recording(new Scrape("up 1\n" + after.text()), new Scrape("up 0\n"), false);
    }

    /** As the {@code input_series} of a test of promtool. */
    List<Map<String, String>> series() {
        Map<String, Double> earlier = before.values();
        List<Map<String, String>> all = new ArrayList<>();
        after.values().forEach((series, value) -> {
            String name = series.split("\\{", 2)[0];
            Double start = earlier.get(series);
            double rise = value - (start == null ? 0 : start);
            boolean counter = name.matches(".*_(total|count|sum|bucket)");
            boolean age = name.matches(".*_(longest_seconds|standing_seconds_max)") && rise > 0;
            double step = !lasting ? 0 : counter ? rise : age ? INTERVAL_SECONDS : 0;
            String healthy = (start == null ? "_ " : String.format(Locale.ROOT, "%f ", start)).repeat(HEALTHY_SCRAPES);
            all.add(Map.of(
                    "series",
                    series,
                    "values",
                    healthy + String.format(Locale.ROOT, "%f+%fx%d", value, step, SCRAPES)));
        });
        Map<String, Double> later = after.values();
        earlier.forEach((series, value) -> {
            if (later.containsKey(series)) return;
            String healthy = String.format(Locale.ROOT, "%f ", value).repeat(HEALTHY_SCRAPES);
            all.add(Map.of("series", series, "values", healthy + "stale"));
        });
        return all;
    }
}
