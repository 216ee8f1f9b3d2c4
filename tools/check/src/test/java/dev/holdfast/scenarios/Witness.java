package dev.holdfast.scenarios;

import dev.holdfast.scenarios.Scenario.Harm;
import dev.holdfast.scenarios.Timeline.Moment;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Observes one lock or counter from outside its library. A hold lasts from the return of the acquisition to the call of the release. */
final class Witness {

    private final Map<Harm, String> harms = new ConcurrentSkipListMap<>();
    private final AtomicInteger holders = new AtomicInteger();
    private volatile Moment lastUsed = Moment.now();

    /** Of two simultaneous holders, one has lost its lease, whatever its release reports later. */
    void enter(String detail) {
        if (holders.incrementAndGet() == 1) return;
        record(Harm.SECOND_HOLDER, detail);
        record(Harm.LOST_LEASE, "shown by the second holder");
    }

    void leave() {
        lastUsed = Moment.now();
        holders.decrementAndGet();
    }

    boolean isUnusedFor(Duration time) {
        return holders.get() == 0 && lastUsed.isPast(time);
    }

    void record(Harm harm, String detail) {
        harms.putIfAbsent(harm, detail);
    }

    /** The first occurrence of each harm so far. */
    Map<Harm, String> harms() {
        return new ConcurrentSkipListMap<>(harms);
    }
}
