package dev.holdfast.examples.check.judge;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much of the time somebody held a lock, for a picture.
 *
 * @param shares one for each of equally long parts of the run, from 0 to 1
 */
@SuppressWarnings("ArrayRecordComponent") // lanes are drawn, never compared
public record Lane(String lock, double[] shares) {

    private static final int PARTS = 300;

    static List<Lane> read(Evidence evidence) {
        double width = Math.max(1, evidence.end() / (double) PARTS);
        Map<String, double[]> lanes = new TreeMap<>();
        evidence.locks().forEach((lock, holds) -> {
            double[] shares = lanes.computeIfAbsent(lock, name -> new double[PARTS]);
            holds.forEach(hold -> add(hold, shares, width));
        });
        return lanes.entrySet().stream()
                .map(lane -> new Lane(lane.getKey(), lane.getValue()))
                .toList();
    }

    private static void add(RecordedHold hold, double[] shares, double width) {
        for (int i = (int) (hold.from / width); i < PARTS && i * width < hold.to; i++) {
            double part = Math.min((double) hold.to, (i + 1) * width) - Math.max((double) hold.from, i * width);
            shares[i] = Math.min(1, shares[i] + part / width);
        }
    }
}
