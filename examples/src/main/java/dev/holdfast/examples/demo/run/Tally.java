package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import java.util.HashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Counts holds, by how they came and after how long, and what became of the orders. Guarded by the lock of {@link RunState}. */
final class Tally {

    /** In place of an outcome: a lease was lost. */
    static final String LOSS = "LOSS";

    private final Histogram micros = new Histogram(3);
    private final Map<String, Long> counts = new HashMap<>();

    void add(Holding holding) {
        micros.recordValue(Math.max(0, holding.waited() / 1_000));
        add(holding.arrival());
    }

    /** @param what the name of an arrival or of an outcome */
    void add(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    private long count(String what) {
        return counts.getOrDefault(what, 0L);
    }

    LiveState.Totals totals() {
        return new LiveState.Totals(
                micros.getTotalCount(),
                count("ACCEPTED") + count("REJECTED") + count("DUPLICATE"),
                count("ACCEPTED"),
                count("REJECTED"),
                count("DUPLICATE"),
                count("REFUSED"),
                count(LOSS),
                new LiveState.Arrivals(count("FRESH"), count("HAND_OVER"), count("MESSAGE"), count("POLL")),
                new LiveState.Waits(
                        micros.getValueAtPercentile(50),
                        micros.getValueAtPercentile(90),
                        micros.getValueAtPercentile(99),
                        micros.getMaxValue()));
    }
}
