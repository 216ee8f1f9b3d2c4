package dev.holdfast.scenarios;

import static dev.holdfast.scenarios.Scenario.Harm.BLOCKED_LOCK;
import static dev.holdfast.scenarios.Scenario.Harm.LOST_INCREMENT;
import static dev.holdfast.scenarios.Scenario.Harm.LOST_LEASE;
import static dev.holdfast.scenarios.Scenario.Harm.REFUSAL;
import static dev.holdfast.scenarios.Scenario.Harm.SECOND_HOLDER;
import static dev.holdfast.scenarios.Scenario.Harm.TIMEOUT;
import static dev.holdfast.scenarios.Scenario.Harm.UNKNOWN_INCREMENT;
import static dev.holdfast.scenarios.Scenario.Harm.UNKNOWN_RELEASE;
import static dev.holdfast.scenarios.Scenario.Harm.UNKNOWN_WRITE;

import dev.holdfast.scenarios.Scenario.Harm;
import dev.holdfast.scenarios.Scenario.Primitive;
import dev.holdfast.scenarios.Scenario.State;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The harm that Holdfast may suffer in a scenario. A test ensures that {@code docs/contributing/measurements.md} shows no other harm. */
final class Tolerance {

    private Tolerance() {}

    static Set<Harm> of(Scenario scenario) {
        Event event = scenario.event();
        if (event == Event.SHUTDOWN) return EnumSet.of(LOST_LEASE, BLOCKED_LOCK);
        // No setting helps while two primaries grant the same name.
        if (event == Event.SPLIT_BRAIN && scenario.state() == State.RARELY_USED)
            return EnumSet.of(SECOND_HOLDER, LOST_LEASE);
        Set<Harm> harms = ofCalls(event, scenario.primitive());
        // Resets go on until the end, so they can hit any call.
        if (event == Event.RESETS) return harms;
        // An empty server also lacks the grants from long before the event.
        if (event == Event.EMPTY_RESTART && scenario.state() != State.IDLE && scenario.state() != State.FIRST_CALL)
            return harms;
        switch (scenario.state()) {
            case CALLING, BUSY, LONG_HOLDS, RARELY_USED, LATE_RIVAL -> {}
            case RELEASING -> harms.retainAll(Set.of(UNKNOWN_RELEASE));
            case SERVING, GIVING_UP -> harms.retainAll(Set.of(TIMEOUT));
            case OVERWRITING -> harms = EnumSet.of(TIMEOUT, UNKNOWN_WRITE);
            case HOLDING, WAITING, IDLE, FIRST_CALL -> harms.clear();
        }
        return harms;
    }

    /** What can happen to calls that are made during the event. */
    private static Set<Harm> ofCalls(Event event, Primitive primitive) {
        Set<Harm> harms = EnumSet.noneOf(Harm.class);
        if (event.mayOutlastRetries() && !primitive.isExactlyOnce()) harms.add(TIMEOUT);
        if (event.mayOutlastRetries() && !primitive.isCounter()) harms.add(UNKNOWN_RELEASE);
        if (event.losesReplies() && primitive == Primitive.COUNTER) harms.add(UNKNOWN_INCREMENT);
        // Even under a pause, the replica may be promoted before it has confirmed the last write.
        if (primitive.isDurable()) harms.add(primitive.isCounter() ? UNKNOWN_INCREMENT : REFUSAL);
        if (!event.losesWrites() || primitive.hasGracePeriod()) return harms;
        // By default, holders reclaim their leases after a promotion or a restart. Plain locks do not.
        boolean reclaims = event.electsPrimary() || event == Event.MOVED_ADDRESS || event == Event.EMPTY_RESTART;
        if (reclaims && (primitive == Primitive.LOCK || primitive == Primitive.SEMAPHORE)) return harms;
        // The lost writes may include the session by which Redis deduplicates a retry.
        if (primitive.isCounter()) harms.add(UNKNOWN_INCREMENT);
        if (!primitive.isDurable())
            harms.addAll(primitive.isCounter() ? List.of(LOST_INCREMENT) : List.of(SECOND_HOLDER, LOST_LEASE));
        return harms;
    }
}
