package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.common.Text;
import java.util.HashMap;
import java.util.Map;

/** The resource must never take a write whose token is smaller than one that it took before. */
final class Writes {

    private Writes() {}

    static Finding check(Evidence evidence) {
        Faults faults = new Faults(Check.WRITES);
        Map<String, Event> newest = new HashMap<>();
        long taken = 0;
        long refused = 0;
        for (Event event : evidence.events()) {
            refused += event.what() == What.REFUSES ? 1 : 0;
            if (event.what() != What.TAKES) {
                continue;
            }
            taken++;
            Event before = newest.get(event.name());
            if (before != null && event.number() < before.number()) {
                faults.broken(
                        event.at(),
                        "%s was written with token %d after %d"
                                .formatted(event.name(), event.number(), before.number()));
            } else {
                newest.put(event.name(), event);
            }
        }
        return faults.finding(
                refused > 0,
                refused > 0
                        ? Text.count(taken, "write") + " accepted, " + Text.count(refused, "stale write") + " rejected"
                        : Text.count(taken, "write") + ", none of them stale");
    }
}
