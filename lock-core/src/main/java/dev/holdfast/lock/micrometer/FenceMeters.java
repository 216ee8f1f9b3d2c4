package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.fence.FenceListener;
import dev.holdfast.lock.fence.StaleTokenException;
import dev.holdfast.lock.internal.PinnedMap;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The meters of all fence gates, by the group of the resource's name. Each gate gets its counters, at 0, as soon as this
 * process uses a lock of a group. If a counter only appeared with the first refusal, monitoring would see no increase and
 * raise no alert. Safe for use by many threads.
 */
final class FenceMeters {

    private final MeterRegistry registry;
    private final MeterOptions options;
    private final NameTagger tagger;
    private final Map<String, Gate> gates = new ConcurrentHashMap<>();
    private final Set<String> groups = PinnedMap.newSet();

    FenceMeters(MeterRegistry registry, MeterOptions options, NameTagger tagger) {
        this.registry = registry;
        this.options = options;
        this.tagger = tagger;
    }

    /** The meters of the gate with this name. */
    FenceListener of(String name) {
        Gate gate = gates.computeIfAbsent(name, Gate::new);
        groups.forEach(gate.counters::ofTag);
        return gate;
    }

    /** Registers the counters of a group at every gate. Called for groups whose leases have fencing tokens. */
    void begin(String group) {
        // Adds the group first, so that a gate that is created at the same moment finds it.
        if (groups.add(group)) gates.values().forEach(gate -> gate.counters.ofTag(group));
    }

    private record Pair(Counter admitted, Counter refused) {}

    private final class Gate implements FenceListener {

        private final NameGroups<Pair> counters;

        Gate(String name) {
            counters = new NameGroups<>(
                    tagger,
                    group -> new Pair(
                            LockMeter.FENCE_ADMITTED.definition().counter(registry, options, name, group),
                            LockMeter.FENCE_REFUSED.definition().counter(registry, options, name, group)));
        }

        @Override
        public void admitted(String resource, long token) {
            counters.of(resource).admitted.increment();
        }

        @Override
        public void refused(StaleTokenException refusal) {
            counters.of(refusal.resource()).refused.increment();
        }
    }
}
