package dev.holdfast.lock.simulation;

import dev.holdfast.lock.spi.OwnerId;
import java.util.HashSet;
import java.util.Set;

/** A caller that requires replicas enters only while its client has an unreleased grant that the replicas have confirmed. */
final class DurabilityRule {

    private record Grant(String name, OwnerId owner) {}

    private final Simulation simulation;
    private final Set<Grant> confirmed = new HashSet<>();

    DurabilityRule(Simulation simulation) {
        this.simulation = simulation;
    }

    void confirmed(String name, OwnerId owner) {
        confirmed.add(new Grant(name, owner));
    }

    void released(String name, OwnerId owner) {
        confirmed.remove(new Grant(name, owner));
    }

    void enters(SimulatedRequest hold) {
        if (hold.options.durability().isEmpty()) return;
        simulation.eventCounts.count(Event.DURABLE_HOLD);
        for (String name : hold.target.names())
            if (confirmed.stream()
                    .noneMatch(grant ->
                            grant.name.equals(name) && grant.owner.client().equals(hold.process.id)))
                simulation.fail(hold + " enters before the replicas have confirmed " + name);
    }
}
