package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.common.Text;
import java.util.List;
import java.util.Optional;

/**
 * Two threads held one lock at the same moment if the times in which each certainly held it overlap. Each of these times lies
 * between two answers of the lease, so it is rather too short than too long.
 */
final class OneHolder {

    private OneHolder() {}

    static Finding check(Evidence evidence) {
        Faults faults = new Faults(Check.ONE_HOLDER);
        long holds = 0;
        long changes = 0;
        for (List<RecordedHold> lock : evidence.locks().values()) {
            RecordedHold longest = lock.get(0);
            for (RecordedHold hold : lock.subList(1, lock.size())) {
                changes += hold.client().equals(longest.client()) ? 0 : 1;
                if (hold.from < longest.to) {
                    compare(evidence, faults, longest, hold);
                }
                longest = hold.to > longest.to ? hold : longest;
            }
            holds += lock.size();
        }
        return faults.finding(
                changes > 0,
                changes > 0
                        ? Text.count(holds, "hold") + ", which changed between clients " + Text.number(changes)
                                + " times"
                        : "no lock went from one client to another");
    }

    private static void compare(Evidence evidence, Faults faults, RecordedHold first, RecordedHold second) {
        long both = Math.min(first.to, second.to) - second.from;
        String what = "%s was held by %s, and for at least %s also by %s"
                .formatted(first.lock, first, Text.seconds(both), second);
        Optional<String> exception = both > evidence.lease() ? Optional.empty() : evidence.exceptionAt(second.from);
        exception.ifPresentOrElse(
                named -> faults.excused(second.from, what, named), () -> faults.broken(second.from, what));
    }
}
