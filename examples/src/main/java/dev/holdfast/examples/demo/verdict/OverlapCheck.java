package dev.holdfast.examples.demo.verdict;

import dev.holdfast.examples.common.Faults;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.ledger.Ledger.Lapse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a lock or semaphore never had more holders than its limit. A hold lasts from the return of {@code
 * acquire()} to the release, whatever happened to its lease.
 *
 * <p>Two injected faults explain an extra holder, and are the reason for fencing: a pause that outlasted the holder's
 * lease, and a failover that lost its grant or outlasted its lease. Such overlaps are reported. Any other is a fault.
 */
public final class OverlapCheck {

    private final int limit;
    private final Lapse lapse;
    private final Lapse outage;
    private final Faults faults = new Faults();
    private final List<Hold> holders = new ArrayList<>();
    private final Map<Hold, Long> paused = new LinkedHashMap<>();
    private long byPause;
    private long byFailover;
    private int most;

    /**
     * @param lapse the time in which grants may have been lost
     * @param outage the time in which renewals may have failed
     */
    OverlapCheck(int limit, Lapse lapse, Lapse outage) {
        this.limit = limit;
        this.lapse = lapse;
        this.outage = outage;
    }

    /** The check of one semaphore, whose holds come in any order. */
    public static Finding ofSemaphore(int permits, List<Hold> holds, Lapse lapse, Lapse outage) {
        OverlapCheck check = new OverlapCheck(permits, lapse, outage);
        holds.stream().sorted(Comparator.comparingLong(Hold::entered)).forEach(check::add);
        String text = Text.count(holds.size(), "gateway call") + " with " + Text.count(permits, "permit");
        text += ", at most " + check.most + " at a time";
        if (check.hasExplained()) text += ", including callers that had lost their permit";
        return check.finding("semaphore limit kept", text);
    }

    /** Takes the holds name by name, in the order of their start. */
    void add(Hold hold) {
        long now = hold.entered();
        holders.removeIf(other -> !other.account().equals(hold.account()) || other.exited() <= now);
        holders.add(hold);
        most = Math.max(most, holders.size());
        if (holders.size() <= limit) return;

        List<Hold> stale =
                holders.stream().filter(one -> one.isPausedPastLease(now)).toList();
        List<Hold> others = holders.stream()
                .filter(one -> !one.isPausedPastLease(now) && !one.equals(hold))
                .toList();
        List<Hold> granted = others.stream()
                .filter(one -> !lapse.meets(one) && !(outage.meets(one) && one.expired() <= now))
                .toList();
        if (hold.isPausedPastLease(now) || others.size() < limit) {
            byPause++;
            stale.forEach(one -> paused.merge(one, 1L, Long::sum));
        } else if (granted.size() < limit) {
            byFailover++;
        } else {
            Hold first = granted.get(0);
            boolean expired = holders.stream().anyMatch(one -> one.expired() <= now && !one.paused());
            faults.add(who(hold) + " entered " + hold.account() + ' ' + (first.exited() - now) / 1_000 + " us before "
                    + who(first) + " left"
                    + (expired ? ": a lease expired without an injected pause; is the machine overloaded?" : ""));
        }
    }

    /** Whether there was an overlap that an injected fault explains. */
    boolean hasExplained() {
        return byPause + byFailover > 0;
    }

    Finding finding(String name, String seen) {
        paused.forEach((hold, count) -> faults.note(
                who(hold) + " was paused past its lease on " + hold.account() + ": " + Text.count(count, "overlap")));
        String text = seen;
        if (byPause > 0) text += "; " + Text.count(byPause, "overlap") + " explained by an injected pause";
        if (!lapse.equals(Lapse.NONE)) text += "; " + byFailover + " explained by the failover";
        return faults.finding(name, text);
    }

    private static String who(Hold hold) {
        return "worker " + hold.worker() + " thread " + hold.thread();
    }
}
