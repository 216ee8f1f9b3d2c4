package dev.holdfast.scenarios;

import dev.holdfast.scenarios.Scenario.Harm;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Observes one lock or counter from outside its library. A hold lasts from the return of the acquisition to the call of the release. */
final class Witness {

    private final Map<Harm, String> harms = new ConcurrentSkipListMap<>();
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicInteger attempts = new AtomicInteger();
    private final Set<Long> counts = ConcurrentHashMap.newKeySet();

    void enter(String who) {
        if (holders.incrementAndGet() > 1) record(Harm.SECOND_HOLDER, "the " + who + " entered");
    }

    void leave() {
        holders.decrementAndGet();
    }

    void incrementing() {
        attempts.incrementAndGet();
    }

    void incremented(long count) {
        if (!counts.add(count)) record(Harm.WRONG_COUNT, count + " was returned twice");
    }

    /** A failed increment may have been counted, but at most once. */
    void finalCount(long count) {
        if (count < counts.size() || count > attempts.get())
            record(
                    Harm.WRONG_COUNT,
                    count + " after " + attempts + " increments, of which " + counts.size() + " returned");
    }

    void record(Harm harm, String detail) {
        harms.putIfAbsent(harm, detail);
    }

    /** The first occurrence of each harm so far. */
    Map<Harm, String> harms() {
        return new ConcurrentSkipListMap<>(harms);
    }
}
