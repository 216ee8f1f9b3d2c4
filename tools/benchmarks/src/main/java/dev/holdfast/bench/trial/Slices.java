package dev.holdfast.bench.trial;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Compares the throughput of contenders that are nearly equal. The speed of a shared machine changes by tens of percent within a
 * second, which hides small differences between whole rounds. So the contenders alternate every few milliseconds. The order is
 * random, so that none always follows the same other one, or coincides with a periodic task.
 */
public final class Slices {

    /** The operations that were completed in some time. */
    public record Count(long operations, long nanos) {

        Count plus(Count other) {
            return new Count(operations + other.operations, nanos + other.nanos);
        }

        public double perSecond() {
            return operations * 1e9 / nanos;
        }
    }

    private Slices() {}

    /**
     * Runs each trial in slices. A slice that overruns counts in full, so that a library's own stalls are not hidden.
     *
     * @param each the total time for one trial; it gets one slice at least
     * @return the sum of each trial's slices, in the order of {@code trials}
     */
    public static List<Count> interleave(List<Trial> trials, Duration each, Duration slice, Random random)
            throws Exception {
        Count[] sums = new Count[trials.size()];
        Arrays.fill(sums, new Count(0, 0));
        List<Integer> order =
                new ArrayList<>(IntStream.range(0, trials.size()).boxed().toList());
        for (long left = Math.max(1, each.dividedBy(slice)); left > 0; left--) {
            Collections.shuffle(order, random);
            for (int next : order) sums[next] = sums[next].plus(trials.get(next).count(slice));
        }
        return List.of(sums);
    }
}
