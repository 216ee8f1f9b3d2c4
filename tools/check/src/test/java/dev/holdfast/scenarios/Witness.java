package dev.holdfast.scenarios;

import dev.holdfast.scenarios.Scenario.Harm;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Observes one lock or counter from outside its library. A hold lasts from the return of the acquisition to the call of the release. */
final class Witness {

    private final Map<Harm, String> harms = new ConcurrentSkipListMap<>();
    private final AtomicInteger holders = new AtomicInteger();

    void enter(String who) {
        if (holders.incrementAndGet() > 1) record(Harm.SECOND_HOLDER, "the " + who + " entered");
    }

    void leave() {
        holders.decrementAndGet();
    }

    void record(Harm harm, String detail) {
        harms.putIfAbsent(harm, detail);
    }

    /** The first occurrence of each harm so far. */
    Map<Harm, String> harms() {
        return new ConcurrentSkipListMap<>(harms);
    }
}
