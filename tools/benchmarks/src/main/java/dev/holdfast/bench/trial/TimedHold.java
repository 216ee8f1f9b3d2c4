package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * One hold of a lock: when it was requested, acquired and released, and by whom. The times of several JVMs are compared as
 * {@link System#nanoTime()} returns them: on Linux and macOS all processes share that clock.
 */
record TimedHold(long requested, long acquired, long released, int jvm, int thread) {

    /**
     * Throughput, waits, hand-over times and shares of all holds in one round.
     *
     * @throws IllegalStateException if two threads held the lock at the same time, which makes the measurement
     *     worthless
     */
    static Sample sample(List<TimedHold> all) {
        if (all.isEmpty()) return new Sample().with(Metric.THROUGHPUT, 0);
        List<TimedHold> holds = all.stream()
                .sorted(Comparator.comparingLong(TimedHold::acquired))
                .toList();
        Histogram waits = new Histogram(3);
        Histogram handOvers = new Histogram(3);
        Map<String, Long> byThread = new HashMap<>();
        TimedHold before = null;
        for (TimedHold hold : holds) {
            waits.recordValue(hold.acquired - hold.requested);
            byThread.merge(hold.jvm + ":" + hold.thread, 1L, Long::sum);
            if (before != null) {
                long gap = hold.acquired - before.released;
                if (gap < 0) throw new IllegalStateException("two threads held the lock at the same time");
                if (before.jvm != hold.jvm) handOvers.recordValue(gap);
            }
            before = hold;
        }
        long nanos = holds.get(holds.size() - 1).released - holds.get(0).acquired;
        LongSummaryStatistics share =
                byThread.values().stream().mapToLong(Long::longValue).summaryStatistics();
        Sample sample = new Sample()
                .with(Metric.THROUGHPUT, holds.size() / (nanos / 1e9))
                .withLatencies(waits)
                .with(Metric.LONGEST_WAIT, waits.getMaxValue() / 1e6)
                .with(Metric.SHARE, (double) share.getMax() / share.getMin());
        if (handOvers.getTotalCount() > 0) {
            sample.with(Metric.HANDOVER, handOvers.getValueAtPercentile(50) / 1e3);
        }
        return sample;
    }
}
