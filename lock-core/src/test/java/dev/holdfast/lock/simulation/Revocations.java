package dev.holdfast.lock.simulation;

import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseInspector;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Standing;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Releases leases by force, and checks that a client stops using a grant as soon as it is notified. */
final class Revocations {

    private record Grant(String name, long number) {}

    private final Simulation simulation;
    private final Set<Grant> notified = new HashSet<>();
    private long revoking;

    Revocations(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Revokes the grant of one holder of the name, if it has any. */
    void revoke(String name) {
        if (simulation.server.isDown() || simulation.isOver()) return;
        LeaseInspector inspector = simulation.server.data().inspector();
        Kind kind = simulation.scenario.alone(1).kind();
        simulation.checker.stepBegins();
        List<Standing.Holder> holders =
                inspector.inspect(kind, name).toCompletableFuture().join().holders();
        if (!holders.isEmpty()) {
            Standing.Holder holder = holders.get(simulation.random.nextInt(holders.size()));
            OwnerId owner = holder.owner();
            simulation.log(null, "an operator revokes ", name, " of ", owner);
            simulation.eventCounts.count(Event.REVOCATION);
            simulation.checker.leasesWereLost();
            revoking = holder.grant();
            inspector.revoke(name, owner, "operator").toCompletableFuture().join();
        }
        simulation.checker.stepEnds();
    }

    /** The number of the grant that is being revoked. The notification does not carry it. */
    long currentGrant() {
        return revoking;
    }

    void notified(String name, long grant) {
        notified.add(new Grant(name, grant));
    }

    /** For a hold that reports {@code isHeld()}. */
    void check(SimulatedRequest hold, String name) {
        if (notified.isEmpty()) return;
        hold.token(name).ifPresent(token -> {
            if (notified.contains(new Grant(name, token / 256)))
                simulation.fail(hold + " holds " + name + " after the notification that its grant is revoked");
        });
    }
}
