package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.common.Text;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Every request needs an answer, unless its client was killed. One that is open at the end is a fault if nothing was disturbed
 * for long enough before: then nobody else can be the reason any more.
 */
final class Waits {

    /** For a message that is lost, a process that is paused when it is next, and a busy machine. */
    private static final long GRACE = 3_000_000;

    private Waits() {}

    static Finding check(Evidence evidence) {
        Faults faults = new Faults(Check.WAITS);
        Set<String> killed = evidence.disturbances().stream()
                .filter(each -> each.fault() == Fault.KILL)
                .map(each -> Long.toString(each.number()))
                .collect(Collectors.toSet());
        long mended = evidence.disturbances().stream()
                .mapToLong(Disturbance::to)
                .max()
                .orElse(0);
        List<RecordedHold> requests = evidence.holds().stream()
                .filter(hold -> hold.answered != RecordedHold.NEVER || !killed.contains(hold.client()))
                .toList();
        long longest = 0;
        long open = 0;
        for (RecordedHold request : requests) {
            long certain = Math.max(mended, request.asked) + evidence.lease() + GRACE;
            if (request.answered != RecordedHold.NEVER) {
                longest = Math.max(longest, request.answered - request.asked);
            } else if (certain <= evidence.end()) {
                faults.broken(
                        certain,
                        "client %s has waited for %s since %s"
                                .formatted(request.who, request.lock, Text.seconds(request.asked)));
            } else {
                open++;
            }
        }
        String asked = Text.count(requests.size(), "request");
        return faults.finding(
                !requests.isEmpty() && open == 0,
                open == 0
                        ? asked + ", the longest took " + Text.seconds(longest)
                        : asked + ", " + open + " of them still pending when the run ended, too soon after a fault");
    }
}
