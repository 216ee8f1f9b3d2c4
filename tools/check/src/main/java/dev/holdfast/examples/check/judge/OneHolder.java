package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.common.Text;
import java.util.List;
import java.util.Optional;

/**
 * No two critical sections of one lock may {@linkplain Overlap overlap}, unless a plain lock with the same TTL and a watchdog
 * would not have survived the fault either. Even then {@code isHeld()} has to be false for one of them, except after a failover
 * or a jump of the server's clock.
 */
final class OneHolder {

    private OneHolder() {}

    static Finding check(Evidence evidence) {
        Faults faults = new Faults(Check.ONE_HOLDER);
        for (Overlap overlap : Overlap.among(evidence.holds())) {
            excuse(evidence, overlap)
                    .ifPresentOrElse(
                            named -> faults.excused(overlap.from(), overlap.text(), named),
                            () -> faults.broken(overlap.from(), overlap.text()));
        }
        long holds = 0;
        long changes = 0;
        for (List<RecordedHold> lock : evidence.locks().values()) {
            for (int i = 1; i < lock.size(); i++) {
                changes += lock.get(i).client().equals(lock.get(i - 1).client()) ? 0 : 1;
            }
            holds += lock.size();
        }
        return faults.finding(
                changes > 0,
                changes > 0
                        ? Text.count(holds, "acquisition") + ", " + Text.count(changes, "handoff") + " between clients"
                        : "no lock was handed off between clients");
    }

    private static Optional<String> excuse(Evidence evidence, Overlap overlap) {
        Optional<String> lostData =
                overlap.length() > evidence.lease() ? Optional.empty() : evidence.exceptionAt(overlap.from());
        if (lostData.isPresent() || overlap.bothBelievedToHold()) {
            return lostData;
        }
        return isNearTtl(evidence, overlap.first(), overlap.from())
                        || isNearTtl(evidence, overlap.second(), overlap.from())
                ? Optional.of("a pause or outage close to the lease TTL")
                : Optional.empty();
    }

    /**
     * Whether this thread was stalled for half a TTL before the moment. Its work takes milliseconds, so a long critical section
     * shows a pause, also one that was not planned. A planned fault may also have hit it between the grant and the return.
     */
    private static boolean isNearTtl(Evidence evidence, RecordedHold hold, long moment) {
        long half = evidence.lease() / 2;
        return moment - hold.answered >= half
                || evidence.disturbances().stream()
                        .filter(each -> stalls(each, hold))
                        .anyMatch(each -> Math.min(each.to(), moment) - each.from() >= half
                                && hold.asked <= each.to()
                                && moment <= each.to() + half);
    }

    private static boolean stalls(Disturbance disturbance, RecordedHold hold) {
        return switch (disturbance.fault()) {
            case PAUSE, PARTITION -> Long.toString(disturbance.number()).equals(hold.client());
            case CRASH, FREEZE, RESTART -> true;
            case KILL, CUT, SLOW, CLOCK -> false;
        };
    }
}
