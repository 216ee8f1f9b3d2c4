package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.common.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All clients add one to a counter that began with zero. So no two of them get the same value, and in the end the counter has all
 * acknowledged increments, and at most those with unknown outcome besides.
 */
final class Counts {

    private Counts() {}

    static Finding check(Evidence evidence) {
        Faults faults = new Faults(Check.COUNTS);
        Map<String, List<Event>> counters = evidence.events().stream().collect(Collectors.groupingBy(Event::name));
        long counted = 0;
        long unknown = 0;
        boolean read = false;
        for (List<Event> counter : counters.values()) {
            Map<Long, Event> values = new HashMap<>();
            long acknowledged = 0;
            long open = 0;
            for (Event event : counter) {
                switch (event.what()) {
                    case ADDS -> open++;
                    case REJECTED -> open--;
                    case ADDED -> {
                        open--;
                        acknowledged++;
                        compare(evidence, faults, values.putIfAbsent(event.number(), event), event);
                    }
                    case TOTAL -> {
                        read = true;
                        total(evidence, faults, counter, event, acknowledged, open);
                    }
                    default -> {}
                }
            }
            counted += acknowledged;
            unknown += open;
        }
        String text =
                Text.count(counted, "acknowledged increment") + ", " + Text.number(unknown) + " with unknown outcome";
        return faults.finding(read && counted > 0, read ? text : text + "; the final value was not read");
    }

    private static void compare(Evidence evidence, Faults faults, @Nullable Event before, Event event) {
        if (before == null) {
            return;
        }
        String what = "clients %s and %s both got %d from %s"
                .formatted(before.who(), event.who(), event.number(), event.name());
        if (evidence.mayBeForgotten(before.at())) {
            faults.excused(event.at(), what, "unreplicated updates before a failover");
        } else {
            faults.broken(event.at(), what);
        }
    }

    private static void total(
            Evidence evidence, Faults faults, List<Event> counter, Event total, long acknowledged, long open) {
        long missing = acknowledged - total.number();
        String what = "%s is %d, after %d acknowledged increments and %d with unknown outcome"
                .formatted(total.name(), total.number(), acknowledged, open);
        long forgettable = counter.stream()
                .filter(event -> event.what() == What.ADDED && evidence.mayBeForgotten(event.at()))
                .count();
        if (-missing > open || missing > forgettable) {
            faults.broken(total.at(), what);
        } else if (missing > 0) {
            faults.excused(total.at(), what, "unreplicated updates before a failover");
        }
    }
}
