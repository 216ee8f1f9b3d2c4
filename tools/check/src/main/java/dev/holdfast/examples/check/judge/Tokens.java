package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.common.Text;
import java.util.Comparator;
import java.util.List;

/**
 * Tokens have to grow from hold to hold if one was certainly over before the other began. They contain the time, so they grow even
 * if the server has forgotten the last one, unless its clock was set back too.
 */
final class Tokens {

    private Tokens() {}

    static Finding check(Evidence evidence) {
        Faults faults = new Faults(Check.TOKENS);
        long compared = 0;
        for (List<RecordedHold> lock : evidence.locks().values()) {
            List<RecordedHold> ended = lock.stream()
                    .sorted(Comparator.comparingLong(hold -> hold.to))
                    .toList();
            RecordedHold largest = null;
            int next = 0;
            for (RecordedHold hold : lock) {
                for (; ended.get(next).to < hold.from; next++) {
                    RecordedHold earlier = ended.get(next);
                    largest = largest == null || earlier.token > largest.token ? earlier : largest;
                }
                if (largest == null) {
                    continue;
                }
                compared++;
                if (hold.token <= largest.token) {
                    String what = hold.lock + " went to " + hold + " after " + largest;
                    if (evidence.wasSetBackBefore(hold.from) && evidence.mayBeForgotten(largest.answered)) {
                        faults.excused(
                                hold.from, what, "a failover to a lagging replica, with a clock behind the last grant");
                    } else {
                        faults.broken(hold.from, what);
                    }
                }
            }
        }
        return faults.finding(
                compared > 0,
                compared > 0
                        ? Text.count(compared, "token") + " compared with earlier ones"
                        : "no lock was acquired twice");
    }
}
