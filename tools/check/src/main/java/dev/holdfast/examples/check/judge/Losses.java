package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.common.Text;
import java.util.List;
import java.util.Set;

/**
 * Who lost a lock before its release has to be told so: by its lease, or by the outcome of the release. That a lock was lost
 * shows in the holds of others, too. How soon it was told is reported and not judged, because a busy machine explains any delay;
 * a holder that goes on believing is a matter for {@link OneHolder}.
 */
final class Losses {

    private static final Set<String> TELLING = Set.of("EXPIRED", "LOST");

    private Losses() {}

    static Finding check(Evidence evidence) {
        Faults faults = new Faults(Check.LOSSES);
        long losses = 0;
        long latest = 0;
        for (List<RecordedHold> lock : evidence.locks().values()) {
            for (int i = 0; i < lock.size(); i++) {
                RecordedHold hold = lock.get(i);
                long taken = i + 1 < lock.size() ? lock.get(i + 1).from : RecordedHold.NEVER;
                long lost = Math.min(hold.missed, taken < hold.leaving ? taken : RecordedHold.NEVER);
                if (hold.left == RecordedHold.NEVER
                        || (lost == RecordedHold.NEVER && !TELLING.contains(hold.outcome))) {
                    continue; // killed, or not lost
                }
                losses++;
                long told = Math.min(hold.told, TELLING.contains(hold.outcome) ? hold.left : RecordedHold.NEVER);
                if (told != RecordedHold.NEVER) {
                    latest =
                            Math.max(latest, told - Math.max(Math.min(taken, told), evidence.stoppedUntil(hold, told)));
                } else if (hold.outcome.equals("RELEASED")) {
                    faults.broken(hold.left, hold + " had lost " + hold.lock + ", and was never notified");
                }
            }
        }
        String delay = latest == 0
                ? ", each reported before the next holder acquired the lock, or as soon as the process resumed"
                : ", reported at most " + Text.seconds(latest) + " after the next holder acquired the lock";
        return faults.finding(losses > 0, losses > 0 ? Text.count(losses, "lost lease") + delay : "no lease was lost");
    }
}
