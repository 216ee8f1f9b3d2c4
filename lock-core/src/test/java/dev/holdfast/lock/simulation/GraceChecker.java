package dev.holdfast.lock.simulation;

import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.spi.OwnerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The promise of the grace period: a holder that is in time keeps its lease, nobody else enters, tokens increase, and nothing
 * that was released stays taken. A late holder may be overtaken, but has to find that out when it is back.
 */
final class GraceChecker {

    /** Time to repeat a release at a new server. */
    private static final long RELEASE_MILLIS = 1000;

    private record Hold(GraceClient client, String name, long token, BooleanSupplier isHeld) {}

    private record PermitHold(GraceClient client, PermitLease lease) {}

    private final GraceSimulation run;
    private final List<Hold> holds = new ArrayList<>();
    private final List<PermitHold> permits = new ArrayList<>();
    private final Map<String, Long> lastTokens = new HashMap<>();
    private final Map<String, Map<OwnerId, Long>> releases = new LinkedHashMap<>();

    GraceChecker(GraceSimulation run) {
        this.run = run;
    }

    void locked(GraceClient client, String name, long token, BooleanSupplier isHeld) {
        run.log(client + " holds " + name + " with " + token);
        if (token <= lastTokens.getOrDefault(name, 0L) && !client.isExcused())
            run.fail(client + " got an old token for " + name);
        lastTokens.merge(name, token, Math::max);
        holds.add(new Hold(client, name, token, isHeld));
    }

    void tookPermits(GraceClient client, PermitLease lease) {
        permits.add(new PermitHold(client, lease));
    }

    void lost(GraceClient client, Object how) {
        if (!client.isExcused()) run.fail(client + " was in time, but its lease ended as " + how);
    }

    void releasing(String name, OwnerId owner) {
        releases.computeIfAbsent(name, absent -> new HashMap<>()).putIfAbsent(owner, run.now());
    }

    void check() {
        holds.removeIf(hold -> !hold.isHeld.getAsBoolean());
        for (Hold hold : holds)
            if (hold.token < lastTokens.get(hold.name) && !hold.client.isExcused())
                run.fail(hold.client + " holds " + hold.name + ", although a second holder has entered");
        permits.removeIf(hold -> !hold.lease.isHeld());
        int held = permits.stream()
                .filter(hold -> !hold.client.isExcused())
                .mapToInt(hold -> hold.lease.permits())
                .sum();
        if (held > GraceSimulation.PERMITS) run.fail(held + " permits are held");
        releases.forEach(this::checkReleased);
    }

    private void checkReleased(String name, Map<OwnerId, Long> releasedAt) {
        for (OwnerId holder : run.server.holders(name))
            if (run.now() - releasedAt.getOrDefault(holder, run.now()) > RELEASE_MILLIS * 1_000_000
                    && run.server.outlastsClaim(name, holder)
                    && run.client(holder).hasKnownServerFor(RELEASE_MILLIS)
                    && !run.client(holder).isExcused())
                run.fail(name + " is still taken by " + holder + ", which was released");
    }
}
