package dev.holdfast.examples.check.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * How much of the time somebody held a lock, for a picture.
 *
 * @param shares one for each of equally long parts of the run, from 0 to 1
 * @param blocked the same for holders that were killed, paused or cut off, until their leases expired
 */
@SuppressWarnings("ArrayRecordComponent") // lanes are drawn, never compared
public record Lane(String lock, double[] shares, double[] blocked) {

    private static final int PARTS = 300;

    static List<Lane> read(Evidence evidence) {
        double width = Math.max(1, evidence.end() / (double) PARTS);
        List<Lane> lanes = new ArrayList<>();
        new TreeMap<>(evidence.locks()).forEach((lock, holds) -> {
            Lane lane = new Lane(lock, new double[PARTS], new double[PARTS]);
            for (int i = 0; i < holds.size(); i++) {
                RecordedHold hold = holds.get(i);
                add(hold.from, hold.to, lane.shares, width);
                add(hold.to, evidence.takenUntil(holds, i), lane.blocked, width);
            }
            lanes.add(lane);
        });
        return lanes;
    }

    private static void add(long from, long to, double[] shares, double width) {
        for (int i = (int) (from / width); i < PARTS && i * width < to; i++) {
            double part = Math.min((double) to, (i + 1) * width) - Math.max((double) from, i * width);
            shares[i] = Math.min(1, shares[i] + part / width);
        }
    }
}
