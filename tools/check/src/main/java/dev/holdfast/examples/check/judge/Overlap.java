package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.common.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Two critical sections of one lock that ran at the same time. A critical section lasts from the return of {@code
 * acquire()} to the call of {@code release()}, whatever {@code isHeld()} says.
 *
 * @param first began first
 */
record Overlap(RecordedHold first, RecordedHold second) {

    /** Returns all overlaps among these requests, in the order of their beginning. */
    static List<Overlap> among(List<RecordedHold> requests) {
        List<Overlap> overlaps = new ArrayList<>();
        requests.stream()
                .filter(hold -> hold.acquired)
                .sorted(Comparator.comparingLong(hold -> hold.answered))
                .collect(Collectors.groupingBy(hold -> hold.lock))
                .values()
                .forEach(lock -> find(lock, overlaps));
        overlaps.sort(Comparator.comparingLong(Overlap::from));
        return overlaps;
    }

    private static void find(List<RecordedHold> lock, List<Overlap> overlaps) {
        List<RecordedHold> inside = new ArrayList<>();
        for (RecordedHold hold : lock) {
            inside.removeIf(earlier -> earlier.insideUntil <= hold.answered);
            inside.forEach(earlier -> overlaps.add(new Overlap(earlier, hold)));
            inside.add(hold);
        }
    }

    long from() {
        return second.answered;
    }

    long length() {
        return Math.min(first.insideUntil, second.insideUntil) - from();
    }

    /** Whether there was a moment at which {@code isHeld()} was true for both. */
    boolean bothBelievedToHold() {
        return first.held() && second.held() && Math.max(first.from, second.from) < Math.min(first.to, second.to);
    }

    String text() {
        return "%s was held by %s, and for %s also by %s".formatted(first.lock, first, Text.seconds(length()), second);
    }
}
