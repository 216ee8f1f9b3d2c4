package dev.holdfast.lock.simulation;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.spi.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges a run as an application does: a hold lasts from the return of {@code acquire()} to the release, whatever
 * {@code isHeld()} says. Only a fault that a plain {@code SET NX PX} lock with a watchdog would not survive either is an excuse.
 */
final class PlainLockRule {

    /** A waiter with a slow link misses two claims at most; one more may be under way when its link becomes slow. */
    private static final int MOST_MISSED_GRANTS = 4;

    private record Outage(long end, long nanos) {}

    /** The readers and the writers of one process wait separately. */
    private record Waiter(SimulatedProcess process, String name, Kind kind) {}

    private final Simulation simulation;
    private final Map<SimulatedProcess, Deque<Outage>> outages = new HashMap<>();
    private final Map<SimulatedProcess, Deque<Long>> lostCommands = new HashMap<>();
    private final Map<Waiter, Integer> unusedGrants = new HashMap<>();

    PlainLockRule(Simulation simulation) {
        this.simulation = simulation;
    }

    /** From now on a watchdog of this process cannot renew for so long. */
    void outage(SimulatedProcess process, double millis) {
        long now = simulation.time.elapsedNanos();
        Deque<Outage> known = outages.computeIfAbsent(process, absent -> new ArrayDeque<>());
        known.removeIf(outage -> now - outage.end > simulation.longestLease());
        known.add(new Outage(now + simulation.millis(millis), simulation.millis(millis)));
    }

    /** A lost command costs a watchdog the time until its retry. */
    void commandLost(SimulatedProcess process) {
        outage(process, simulation.longestLease() / 1e6 / 10);
        if (!process.memberTimeout.isZero())
            lostCommands.computeIfAbsent(process, absent -> new ArrayDeque<>()).add(simulation.time.elapsedNanos());
    }

    /**
     * A request to a quorum may wait a member timeout for each lost command, and then succeed. That is part of its round trip, which
     * comes off the lease.
     */
    private boolean hadSlowRoundTrip(SimulatedRequest hold) {
        long lease = hold.options.duration().toNanos();
        long lost = lostCommands.getOrDefault(hold.process, new ArrayDeque<>()).stream()
                .filter(at -> hold.entered - at < lease)
                .count();
        return lost * hold.process.memberTimeout.toNanos() > lease / 3;
    }

    private long outageWithin(SimulatedProcess process, long nanos) {
        long since = simulation.time.elapsedNanos() - nanos;
        long sum = 0;
        for (Outage outage : outages.getOrDefault(process, new ArrayDeque<>()))
            if (outage.end >= since) sum += outage.nanos;
        return sum;
    }

    /**
     * Whether a plain lock could have lost this hold. A hand-over may begin with half of the lease, and a retry comes after a
     * tenth; the rest is for the round trips and the drift of clocks.
     */
    private boolean isExcused(SimulatedRequest hold) {
        LeaseOptions options = hold.options;
        long lease = options.duration().toNanos();
        long unrenewed = hold.lasting() ? 0 : simulation.time.elapsedNanos() - hold.entered;
        hold.excused |= simulation.mayHaveLostLeases() || unrenewed + outageWithin(hold.process, lease) > lease / 3;
        return hold.excused;
    }

    /** The call has returned: the lease is the one that was asked for, or half of it after a hand-over. */
    void enters(SimulatedRequest hold) {
        hold.entered = simulation.time.elapsedNanos();
        Duration remaining = hold.lease.remaining();
        if (isExcused(hold) || remaining.compareTo(hold.options.duration().dividedBy(2)) >= 0) return;
        if (hadSlowRoundTrip(hold)) hold.excused = true;
        else simulation.fail(hold + " enters with " + remaining + " of a lease of " + hold.options.duration());
    }

    /** The server has granted the name to a waiter, who has to confirm that. */
    void granted(SimulatedProcess process, String name, Kind kind) {
        // A quorum's holder may lack the vote of a member that it could not reach, or does not list.
        // Waiters pass that vote around, and cannot be served before the hold ends.
        boolean isSpareVote = simulation.scenario == Scenario.QUORUM
                && simulation.checker.state(name).isBelievedHeld();
        Waiter waiter = new Waiter(process, name, kind);
        if (!simulation.faults.mild() || !process.isWell(1) || outageWithin(process, simulation.longestLease()) > 0)
            unusedGrants.remove(waiter);
        else if (simulation.scenario != Scenario.ELECTION
                && simulation.scenario != Scenario.SEVERAL
                && !isSpareVote
                && unusedGrants.merge(waiter, 1, Integer::sum) > MOST_MISSED_GRANTS)
            simulation.fail(process.id + " is granted " + name + " again and again, and never served");
    }

    /** A caller of this process has stopped waiting. */
    void leaves(SimulatedProcess process, String name) {
        for (Kind kind : Kind.values()) unusedGrants.remove(new Waiter(process, name, kind));
    }

    /** After every event. */
    void check(NameState state) {
        for (SimulatedRequest hold : state.held)
            if (!isExcused(hold) && !hold.turning && hold.lost.isDone())
                simulation.fail(hold + " has lost a lease that a plain lock would have kept");
        if (state.held.size() < 2) return;
        List<SimulatedRequest> inside = state.held.stream()
                .filter(hold -> !hold.excused && !hold.isGivingUpWriting())
                .toList();
        if (state.conflict(inside)) simulation.fail(inside + " are inside " + state.name + " at the same time");
    }
}
