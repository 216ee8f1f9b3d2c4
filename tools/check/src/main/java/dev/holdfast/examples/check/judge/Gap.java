package dev.holdfast.examples.check.judge;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A time in which somebody wanted a lock and nobody had it.
 *
 * @param cause what was broken then, if anything
 */
public record Gap(String lock, long from, long to, Optional<Disturbance> cause) {

    /** Shorter ones are a matter of round trips. */
    private static final long SHORTEST = 20_000;

    /** A holder looked at its lease for the last time a little before its process was killed. */
    private static final long LAST_LOOK = 200_000;

    public long length() {
        return to - from;
    }

    /** All gaps, the longest first. */
    static List<Gap> read(Evidence evidence) {
        List<Gap> gaps = new ArrayList<>();
        evidence.locks().values().forEach(lock -> read(evidence, lock, gaps));
        gaps.sort(Comparator.comparingLong(Gap::length).reversed());
        return gaps;
    }

    private static void read(Evidence evidence, List<RecordedHold> lock, List<Gap> gaps) {
        long[] wanted = new long[lock.size()]; // since when one of the later holders had waited
        for (int i = lock.size() - 1; i >= 0; i--) {
            wanted[i] = Math.min(lock.get(i).asked, i + 1 < lock.size() ? wanted[i + 1] : RecordedHold.NEVER);
        }
        long free = lock.getFirst().from; // until then, the clients were still connecting
        for (int i = 0; i < lock.size(); i++) {
            RecordedHold hold = lock.get(i);
            long from = Math.max(free, wanted[i]);
            if (hold.from - from >= SHORTEST) {
                gaps.add(new Gap(hold.lock, from, hold.from, cause(evidence, from)));
            }
            free = Math.max(free, evidence.takenUntil(lock, i));
        }
    }

    /** The last thing that was broken before the gap began, if its effect may have lasted until then. */
    private static Optional<Disturbance> cause(Evidence evidence, long from) {
        return evidence.disturbances().stream()
                .filter(each -> each.from() - LAST_LOOK <= from && each.to() + evidence.lease() >= from)
                .reduce((earlier, later) -> later);
    }
}
