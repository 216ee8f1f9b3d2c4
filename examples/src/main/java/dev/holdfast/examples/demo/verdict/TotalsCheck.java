package dev.holdfast.examples.demo.verdict;

import dev.holdfast.examples.common.Faults;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.ledger.Ledger.Entry;
import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.worker.FromWorker.Doubt;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The counters are exact: stock and totals are what the ledger says. A counter may differ only by changes in doubt, each
 * known by its order: any selection of them may have happened, nothing else.
 */
public final class TotalsCheck {

    /** In place of an order: a primary has acknowledged the change just before it was killed. */
    private static final String FORGOTTEN = "";

    /** With more possible differences than these, only the smallest and the largest count. */
    private static final int TOLD_APART = 4_096;

    private final Map<String, Long> expected = new TreeMap<>();
    private final Map<String, List<Doubt>> doubts = new HashMap<>();
    private final Faults faults = new Faults();

    /**
     * @param items all that was on sale
     * @param stock pieces of each that were put on sale in the whole run
     */
    public TotalsCheck(Collection<String> items, long stock) {
        items.forEach(item -> expected.put("stock:" + item, stock));
        List.of("accepted", "rejected", "revenue").forEach(total -> expected.put(total, 0L));
    }

    /** Call for every entry of the ledger. */
    public void entry(Entry entry) {
        changes(entry).forEach((counter, change) -> expected.merge(counter, change, Long::sum));
    }

    private static Map<String, Long> changes(Entry entry) {
        return entry.accepted()
                ? Map.of("accepted", 1L, "revenue", entry.amount(), stock(entry), -(long) pieces(entry))
                : Map.of("rejected", 1L);
    }

    private static String stock(Entry entry) {
        return "stock:" + entry.order().item();
    }

    private static int pieces(Entry entry) {
        return entry.order().quantity();
    }

    /** Nobody knows the outcome of this change. */
    public void doubt(Doubt doubt) {
        doubts.computeIfAbsent(doubt.counter(), counter -> new ArrayList<>()).add(doubt);
    }

    /** The entry's changes were acknowledged by a primary that was killed, and may be gone with it. */
    public void mayBeForgotten(Entry entry) {
        changes(entry).forEach((counter, change) -> doubt(new Doubt(FORGOTTEN, counter, -change)));
        // Taken, found short and given back; the last may be gone alone.
        if (!entry.accepted()) doubt(new Doubt(FORGOTTEN, stock(entry), -pieces(entry)));
    }

    /** Stock that was taken for this order, and not given back yet, may be there again. */
    public void mayBeMissingInStock(Entry entry) {
        doubt(new Doubt(FORGOTTEN, stock(entry), pieces(entry)));
    }

    /**
     * A worker has died over an order. The token of the ledger entry shows how far the order came: the token of the crashed
     * hold (booked, perhaps not counted), an earlier one (a duplicate, nothing was done), or a later one (stock perhaps taken,
     * not booked; another worker processed the whole order again).
     */
    public void interrupted(Hold hold, @Nullable Entry entry) {
        String fate = "is not in the ledger";
        if (entry != null) {
            boolean booked = entry.token() == hold.token();
            boolean before = entry.token() < hold.token();
            fate = booked
                    ? "it had already booked"
                    : "was booked by worker " + entry.worker() + (before ? " earlier" : "");
            if (booked) {
                changes(entry).forEach((counter, change) -> {
                    if (!counter.equals(stock(entry))) doubt(new Doubt(hold.order(), counter, -change));
                });
            } else if (!before) doubt(new Doubt(hold.order(), stock(entry), -pieces(entry)));
        }
        faults.note("worker %d died while processing order %s of account %s, which %s"
                .formatted(hold.worker(), hold.order(), hold.account(), fate));
    }

    /** The counters that have to be compared. */
    public Set<String> counters() {
        return Set.copyOf(expected.keySet());
    }

    /** @param observed the counters as they are now */
    public Finding finding(Map<String, Long> observed) {
        expected.forEach((counter, value) -> compare(counter, observed.getOrDefault(counter, 0L), value));
        long open = doubts.values().stream()
                .flatMap(List::stream)
                .filter(doubt -> !doubt.order().equals(FORGOTTEN))
                .count();
        return faults.finding(
                "counters match ledger",
                Text.count(expected.size(), "counter") + ", "
                        + Text.count(expected.get("accepted"), "order")
                        + " accepted and " + Text.number(expected.get("rejected")) + " rejected"
                        + (open == 0 ? "" : ", apart from " + Text.count(open, "update") + " with unknown outcome"));
    }

    private void compare(String counter, long actual, long value) {
        List<Doubt> all = doubts.getOrDefault(counter, List.of());
        String open = all.stream()
                .filter(doubt -> !doubt.order().equals(FORGOTTEN))
                .map(doubt -> "%+d by order %s".formatted(doubt.change(), doubt.order()))
                .collect(Collectors.joining(", "));
        String said = counter + " is " + actual + ", the ledger says " + value;
        if (!isPossible(actual - value, all)) {
            faults.add(said + (open.isEmpty() ? "" : "; not explained by the updates with unknown outcome: " + open));
        } else if (!open.isEmpty() && actual == value) {
            faults.note(counter + " matches the ledger, although a worker crashed or got no reply while updating it");
        } else if (!open.isEmpty()) {
            faults.note(said + "; a worker crashed or got no reply while updating it, which explains the difference: "
                    + open);
        } else if (actual != value) {
            faults.note(said + "; explained by updates that the killed primary had not replicated");
        }
        if (counter.startsWith("stock:") && value < 0) {
            String oversold = counter + " was oversold: the ledger says " + value;
            // Stock whose decrement a failover has lost is sold again, though the counter never goes below zero.
            long restored = all.stream()
                    .filter(doubt -> doubt.order().equals(FORGOTTEN))
                    .mapToLong(doubt -> Math.max(0, doubt.change()))
                    .sum();
            if (actual < 0 || -value > restored) faults.add(oversold);
            else faults.note(oversold + "; explained by decrements that the killed primary had not replicated");
        }
    }

    /** Whether some selection of what is in doubt makes this difference. */
    private static boolean isPossible(long difference, List<Doubt> doubts) {
        Set<Long> sums = new HashSet<>(Set.of(0L));
        for (Doubt doubt : doubts) {
            for (long sum : List.copyOf(sums)) sums.add(sum + doubt.change());
            if (sums.size() > TOLD_APART) {
                long least = doubts.stream()
                        .mapToLong(each -> Math.min(0, each.change()))
                        .sum();
                long most = doubts.stream()
                        .mapToLong(each -> Math.max(0, each.change()))
                        .sum();
                return least <= difference && difference <= most;
            }
        }
        return sums.contains(difference);
    }
}
