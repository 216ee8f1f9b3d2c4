package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.demo.run.LiveState.Stretch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The ended holds of the busiest locks, and of those with recent trouble. Holds of all locks are kept for a while, so that
 * the time before the trouble can be shown. Guarded by the lock of {@link RunState}.
 */
final class HoldLines {

    /** More than the page shows. */
    private static final double KEPT_SECONDS = 12;

    private final List<String> busiest;

    /** When each of the other shown locks last had trouble. */
    private final Map<String, Double> troubled = new LinkedHashMap<>();

    private final Deque<Stretch> recent = new ArrayDeque<>();
    private final List<Stretch> fresh = new ArrayList<>();

    HoldLines(List<String> busiest) {
        this.busiest = busiest;
    }

    void over(Stretch hold) {
        recent.add(hold);
        while (recent.getFirst().to() < hold.to() - KEPT_SECONDS) recent.removeFirst();
        troubled.values().removeIf(at -> at < hold.to() - KEPT_SECONDS);
        if (isShown(hold.account())) fresh.add(hold);
    }

    /** Shows this account's lock, with its earlier holds, for as long as this moment can be seen. */
    void trouble(String account, double at) {
        if (busiest.contains(account) || troubled.put(account, at) != null) return;
        recent.stream().filter(hold -> hold.account().equals(account)).forEach(fresh::add);
    }

    boolean isShown(String account) {
        return busiest.contains(account) || troubled.containsKey(account);
    }

    /** The accounts whose locks are shown. */
    List<String> lanes() {
        return Stream.concat(busiest.stream(), troubled.keySet().stream()).toList();
    }

    /** The holds to show that were not returned before. */
    List<Stretch> takeFresh() {
        List<Stretch> taken = List.copyOf(fresh);
        fresh.clear();
        return taken;
    }
}
