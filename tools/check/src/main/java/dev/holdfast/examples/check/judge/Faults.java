package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.judge.Finding.Verdict;
import dev.holdfast.examples.common.Text;
import java.util.ArrayList;
import java.util.List;

/** Collects what a check finds, and names the first few. */
final class Faults {

    private static final int NAMED = 5;

    private final Check check;
    private final List<String> broken = new ArrayList<>();
    private final List<String> excused = new ArrayList<>();
    private long brokenCount;
    private long excusedCount;
    private long first = RecordedHold.NEVER;

    Faults(Check check) {
        this.check = check;
    }

    /** @param at when it was certain */
    void broken(long at, String what) {
        first = Math.min(first, at);
        if (brokenCount++ < NAMED) {
            broken.add(Text.seconds(at) + ": " + what);
        }
    }

    /** @param exception what the guarantees name */
    void excused(long at, String what, String exception) {
        excusedCount++;
        // One paused holder overlaps with hundreds, so a line for each would say the same.
        if (excused.stream().noneMatch(line -> line.endsWith(exception))) {
            excused.add(Text.seconds(at) + ": " + what + ". Documented exception: " + exception);
        }
    }

    /**
     * @param shown whether the history could have shown a fault at all
     * @param text what was looked at; or, if nothing was shown, why not
     */
    Finding finding(boolean shown, String text) {
        if (brokenCount > 0) {
            return new Finding(
                    check, Verdict.BROKEN, Text.count(brokenCount, "violation") + "; " + text, broken, first);
        }
        if (excusedCount > 0) {
            return new Finding(
                    check, Verdict.EXCEPTION, Text.count(excusedCount, "exception") + "; " + text, excused, 0);
        }
        return new Finding(check, shown ? Verdict.HELD : Verdict.UNKNOWN, text, List.of(), 0);
    }
}
