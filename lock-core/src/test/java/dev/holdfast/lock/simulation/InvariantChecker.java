package dev.holdfast.lock.simulation;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.SemaphoreSizeException;
import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.SlowPolling;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Watches what all processes believe and all servers grant, and reports each violation of a guarantee. */
final class InvariantChecker {

    /** A grant by the server. Grants of one step are checked in the order of their numbers. */
    private record Grant(String name, OwnerId owner, long number) {}

    private final Simulation simulation;
    private final NavigableMap<String, NameState> states = new TreeMap<>();
    private final List<Grant> grants = new ArrayList<>();
    private final Set<Long> grantedTogether = new HashSet<>();
    private boolean stepping;
    private long fencingOnlyUntil = -1;
    private long requests;
    long longestStall;

    InvariantChecker(Simulation simulation) {
        this.simulation = simulation;
    }

    NameState state(String name) {
        return states.computeIfAbsent(name, NameState::new);
    }

    void opens(String name, int size) {
        state(name).open(size);
    }

    /** Returns whether the semaphore has grown. */
    boolean resizes(String name, int size) {
        return state(name).resize(size);
    }

    /** The server has lost leases. Until those granted before have expired, only the uniqueness of tokens is guaranteed. */
    void leasesWereLost() {
        fencingOnlyUntil = simulation.time.elapsedNanos() + simulation.longestLease();
    }

    void sizesWereLost() {
        states.values().forEach(NameState::reopen);
    }

    void queuesWereLost() {
        states.values().forEach(state -> state.queue.clear());
    }

    /** The server may have skipped this client's requests while the client was not subscribed. */
    void wasDeaf(String client) {
        if (!simulation.server.knowsListeners()) return;
        states.values()
                .forEach(state -> state.queue.doubt(owner -> owner.client().equals(client)));
    }

    boolean fencingOnly() {
        return simulation.time.elapsedNanos() <= fencingOnlyUntil;
    }

    // ---- callers

    SimulatedRequest asks(SimulatedProcess process, String caller, LockOperation operation, boolean waits) {
        RequestTarget target = operation.target;
        SimulatedRequest request = new SimulatedRequest(
                process, caller, target, operation.options, waits, simulation.time.elapsedNanos(), requests++);
        if (waits) for (String name : target.names()) state(name).waiting.add(request);
        simulation.log(process, caller, " asks for ", target);
        return request;
    }

    void gone(SimulatedRequest request) {
        for (String name : request.target.names()) {
            state(name).waiting.remove(request);
            simulation.plainLock.leaves(request.process, name);
        }
    }

    void refused(SimulatedRequest request, Throwable failure) {
        gone(request);
        simulation.log(request.process, request.caller, " gets nothing: ", failure);
        Throwable cause = unwrapped(failure);
        simulation.eventCounts.count(cause == null ? Event.NOTHING_GOT : Event.FAILURE);
        if (cause == null || cause instanceof CancellationException) return;
        if (!Caller.isExpected(cause)) simulation.fail(request + " failed with " + cause);
        if (request.untimed && Failures.isTransient(cause)) checkRetries(request);
        boolean tooLarge = cause instanceof SemaphoreSizeException && simulation.isResized();
        if (simulation.faults.calm() && !tooLarge)
            simulation.fail(request + " failed although nothing went wrong: " + cause);
    }

    /** By default a call is retried for 10 s, unless its server has been down for long. */
    private void checkRetries(SimulatedRequest request) {
        if (!simulation.features.defaultRetries()
                || simulation.time.elapsedNanos() - request.asked > simulation.millis(9800)) return;
        simulation.eventCounts.count(Event.FAIL_FAST);
        if (simulation.features.serverClocks()
                && request.process.networks.size() == 1
                && !request.process.network().hadLongOutageSince(request.asked))
            simulation.fail(request + " fails before its retry timeout, and not in a long outage");
    }

    void replicasWereLate(SimulatedProcess process, String name) {
        simulation.eventCounts.count(Event.REPLICAS_LATE);
        for (SimulatedRequest request : state(name).waiting)
            if (request.process == process && request.options.durability().isPresent()) request.mayHaveFailed = true;
    }

    /** A request has failed in an outage that counts as long from this time on. */
    void mayFailFast(SimulatedProcess process, long since) {
        if (!simulation.features.defaultRetries()) return;
        for (NameState state : states.values())
            for (SimulatedRequest request : state.waiting)
                if (request.process == process && request.asked >= since) request.mayHaveFailed = true;
    }

    void enters(SimulatedRequest request, Lease lease) {
        for (String name : request.target.names()) checkOrderOfCallers(state(name), request);
        simulation.durability.enters(request);
        begins(request, lease);
        if (request.target.isSeveral()) entersAll(request);
    }

    private void begins(SimulatedRequest request, Lease lease) {
        request.lease = lease;
        request.lost = lease.whenLost().toCompletableFuture();
        simulation.eventCounts.count(Event.HOLD);
        if (request.target.weight() > 1) simulation.eventCounts.count(Event.MANY_PERMITS);
        for (String name : request.target.names()) {
            state(name).held.add(request);
            request.token(name).ifPresent(token -> entersWith(token, request, name));
        }
        gone(request);
        simulation.log(request.process, request.caller, " enters ", request.target, " with ", lease);
        simulation.plainLock.enters(request);
        check();
    }

    /** A multi-lock: all names must be held. */
    private void entersAll(SimulatedRequest request) {
        long first = request.token(request.target.names().get(0)).orElseThrow() / 256;
        simulation.eventCounts.count(grantedTogether.contains(first) ? Event.ALL_AT_ONCE : Event.ONE_BY_ONE);
        for (String name : request.target.names())
            if (!request.believes(name)) simulation.fail(request + " enters and does not hold " + name);
    }

    private void entersWith(long token, SimulatedRequest request, String name) {
        if (token % 256 > 0) simulation.eventCounts.count(Event.HAND_OVER);
        checkToken(state(name), request, token);
    }

    /** Callers of one process that ask for the same are served in the order in which they asked. */
    private void checkOrderOfCallers(NameState state, SimulatedRequest request) {
        if (request.target.isSeveral()) return;
        for (SimulatedRequest earlier : state.waiting) {
            if (earlier.number < request.number
                    && !earlier.mayHaveFailed
                    && earlier.process == request.process
                    && earlier.target.kind() == request.target.kind()
                    && !earlier.target.isSeveral()) simulation.fail(request + " overtakes " + earlier);
        }
    }

    /**
     * A token must exceed those of all holds that have ended before: of all others for an exclusive hold, else of the
     * exclusive ones.
     */
    private void checkToken(NameState state, SimulatedRequest request, long token) {
        if (!state.isNew(token)) simulation.fail(request + " has the token of an earlier hold: " + token);
        if (fencingOnly()) return;
        boolean alone = request.target.kind().isExclusive();
        long before = state.tokenBefore(alone);
        if (token <= before) simulation.fail(request + " enters with " + token + " after " + before);
        state.entered(token, alone);
    }

    void releases(SimulatedRequest request) {
        request.released = true;
        if (request.turning) simulation.eventCounts.count(Event.RELEASED_TURN);
        request.givenUpTurning |= request.turning;
        ends(request);
        simulation.log(request.process, request.caller, " releases");
    }

    private void ends(SimulatedRequest request) {
        for (String name : request.target.names()) state(name).held.remove(request);
    }

    void released(SimulatedRequest request, boolean was, ReleaseOutcome outcome) {
        simulation.log(request.process, request.caller, " has released: ", outcome);
        if (outcome == ReleaseOutcome.UNKNOWN) simulation.eventCounts.count(Event.UNKNOWN_RELEASE);
        // After a suspend or during a conversion, a holder may doubt a hold that the store confirms.
        if (outcome == ReleaseOutcome.RELEASED
                && !was
                && !request.givenUpTurning
                && simulation.faults.suspensions() == 0)
            simulation.fail(request + " is told that it released what it did not hold");
        if (outcome == ReleaseOutcome.LOST && simulation.faults.keepsLeases() && !simulation.features.revocations())
            simulation.fail(request + " is told that the store forgot it, which it never does");
        // If commands overtake each other, the answer to a late message may cross a release and hide its success. And
        // nobody can say whether a hold that is being converted ended by the conversion or by itself.
        boolean unclear = !simulation.faults.ordered() || request.givenUpTurning && outcome == ReleaseOutcome.EXPIRED;
        if (was && simulation.faults.calm() && !unclear && !simulation.isOver() && outcome != ReleaseOutcome.RELEASED)
            simulation.fail(request + " released and is told " + outcome);
        // In a multi-lock, one name may be lost while the release of another is unknown.
        boolean kept =
                outcome == ReleaseOutcome.RELEASED || outcome == ReleaseOutcome.UNKNOWN && !request.target.isSeveral();
        if (kept && request.lost.isDone()) simulation.fail(request + " is told of a loss and of a release");
    }

    void died(SimulatedProcess process) {
        for (NameState state : states.values()) {
            state.waiting.removeIf(request -> request.process == process);
            state.held.removeIf(request -> request.process == process);
        }
    }

    // ---- from one side of a read/write lock to the other

    void turns(SimulatedRequest request) {
        request.turning = true;
        simulation.log(request.process, request.caller, " wants to turn the ", request.target);
    }

    /** The conversion succeeded: one hold has replaced the other. */
    SimulatedRequest turned(SimulatedRequest request, Lease lease) {
        simulation.eventCounts.count(request.target.kind() == Kind.WRITE ? Event.DOWNGRADE : Event.UPGRADE);
        if (request.released) simulation.fail(request + " was released and turned all the same");
        if (request.lease.isHeld()) simulation.fail(request + " is held although it was turned");
        ends(request);
        request.released = true;
        long now = simulation.time.elapsedNanos();
        SimulatedRequest next = new SimulatedRequest(
                request.process, request.caller, request.target.turned(), request.options, false, now, requests++);
        begins(next, lease);
        return next;
    }

    /** The conversion failed. Returns whether the old hold goes on. */
    boolean keeps(SimulatedRequest request, Throwable failure) {
        request.turning = false;
        simulation.log(request.process, request.caller, " has not turned: ", failure);
        Throwable cause = unwrapped(failure);
        simulation.eventCounts.count(cause == null ? Event.REFUSED_UPGRADE : Event.FAILED_TURN);
        if (cause == null && request.target.kind() == Kind.WRITE) simulation.fail(request + " has not become a reader");
        if (cause != null && !Caller.isExpected(cause)) simulation.fail(request + " failed to turn with " + cause);
        if (cause == null || cause instanceof BackendUnavailableException) return !request.released;
        if (simulation.faults.calm() && request.lasting() && !request.released)
            simulation.fail(request + " is lost on its way although nothing went wrong: " + cause);
        if (request.lease.isHeld()) simulation.fail(request + " is held although its turn failed with " + cause);
        request.givenUpTurning = true;
        ends(request);
        return false;
    }

    // ---- the server's queue

    /** Grants made until {@link #stepEnds()} are checked then, in the order of their numbers. */
    void stepBegins() {
        stepping = true;
    }

    void stepEnds() {
        stepping = false;
        grants.sort(Comparator.comparingLong(Grant::number));
        grants.forEach(this::judge);
        grants.clear();
    }

    void answered(String name, OwnerId owner, Reply reply, boolean queue) {
        if (reply instanceof Reply.Busy busy && SlowPolling.isAllowedBy(busy))
            simulation.eventCounts.count(Event.SLOW_POLL);
        if (reply instanceof Reply.Granted granted) granted(name, owner, granted.grant());
        else if (reply instanceof Reply.Busy busy && (queue || busy.maybeIdle())) joins(name, owner, Duration.ZERO);
        else if (reply instanceof Reply.NotHolder) state(name).queue.leaves(owner);
    }

    void granted(String name, OwnerId owner, long number) {
        Grant grant = new Grant(name, owner, number);
        if (stepping) grants.add(grant);
        else judge(grant);
    }

    void grantedAll(List<String> names, List<OwnerId> owners, List<Long> numbers) {
        if (numbers.size() < names.size()) return;
        for (int i = 0; i < numbers.size(); i++) granted(names.get(i), owners.get(i), numbers.get(i));
        grantedTogether.addAll(numbers);
    }

    private void judge(Grant grant) {
        // The queue of a quorum member is only a hint.
        if (simulation.scenario == Scenario.QUORUM) return;
        NameState state = state(grant.name);
        if (!state.queue.granted(grant.owner, grant.number)) {
            state.queue.leaves(grant.owner);
            return;
        }
        OwnerId overtaken = state.queue.overtaken(grant.owner, grant.number, ahead -> mayBePassedOver(state, ahead));
        if (overtaken != null) simulation.fail(grant.owner + " is granted " + grant.name + " before " + overtaken);
        if (grant.owner.mode().kind() == Kind.SEMAPHORE
                && !fencingOnly()
                && !state.hasRoom(grant.owner.mode().weight()))
            simulation.fail(grant.owner + " is granted more of " + grant.name + " than there is");
    }

    /** A holder was converted into this owner, which needs no place in the queue. */
    void converted(String name, OwnerId owner, OwnerId next, Reply reply) {
        if (reply instanceof Reply.Granted granted && state(name).queue.granted(next, granted.grant()))
            left(name, owner);
    }

    /** As below, unless the reply shows that the owner was holding before: then the server has not queued it. */
    void joins(String name, OwnerId owner, Duration waited, CompletionStage<Reply> reply) {
        boolean repeated = reply.handle((answer, refusal) -> answer instanceof Reply.Granted granted
                        && state(name).queue.hasSeen(owner, granted.grant()))
                .toCompletableFuture()
                .join();
        if (!repeated) joins(name, owner, waited);
    }

    /** An owner that asks after a long silence may have lost its place and be queued at the end. */
    void joins(String name, OwnerId owner, Duration waited) {
        Queue queue = state(name).queue;
        if (queue.silence(owner, simulation.time.elapsedNanos()) > longestSilence()) queue.doubt(owner::equals);
        queue.joins(
                owner,
                simulation.time.elapsedNanos(),
                simulation.server.nanos(),
                simulation.server.wallMillis() * 1000,
                waited);
        // While a clock that was set back has not caught up, the store does not know who has waited for longer.
        if (simulation.time.elapsedNanos() <= simulation.lastServerFault) queue.doubt(owner::equals);
    }

    private boolean mayBePassedOver(NameState state, OwnerId owner) {
        if (simulation.server.knowsListeners()
                && (simulation.faults.miscounts() > 0 || !simulation.server.isListening(owner.client()))) return true;
        boolean silent = state.queue.silence(owner, simulation.time.elapsedNanos()) > longestSilence();
        if (silent) simulation.eventCounts.count(Event.SILENCE);
        return silent;
    }

    /**
     * How long a place in the queue is safe although its owner does not ask. A clock that is set forward counts as
     * silence, if only a little.
     */
    private long longestSilence() {
        boolean forward = simulation.faults.clockJumps() > 0 && !simulation.faults.backward();
        return forward ? -1 : simulation.millis(6000);
    }

    void left(String name, OwnerId owner) {
        state(name).queue.leaves(owner);
    }

    // ---- after every event

    void check() {
        long now = simulation.time.elapsedNanos();
        for (NameState state : states.values()) checkHolds(state);
        // Multi-locks acquire their names in order: the holder of one name may wait for a later one.
        for (NameState state : states.descendingMap().values()) {
            state.blocked = state.isKept() || isWantedWithAnother(state);
            if (state.blocked) state.lastBlocked = now;
            else checkProgress(state, now);
        }
    }

    private void checkHolds(NameState state) {
        List<SimulatedRequest> believers = state.look();
        for (SimulatedRequest request : state.held) {
            if (believers.contains(request)) request.notHeldSince = -1;
            else checkLossIsTold(request);
        }
        if (!fencingOnly() && state.conflict(believers))
            simulation.fail(believers + " all believe that they hold " + state.name);
        for (SimulatedRequest request : believers) simulation.revocations.check(request, state.name);
        simulation.plainLock.check(state);
        if (believers.size() > 1) simulation.eventCounts.count(Event.HELD_TOGETHER);
        if (state.holdsAllPermits()) simulation.eventCounts.count(Event.ALL_PERMITS);
    }

    /** Whether a multi-lock that needs this name waits for a later one, and may hold this one already. */
    private boolean isWantedWithAnother(NameState state) {
        for (SimulatedRequest request : state.waiting)
            for (String other : request.target.names())
                if (other.compareTo(state.name) > 0
                        && (state(other).blocked || state(other).isBelievedHeld())) return true;
        return false;
    }

    private void checkLossIsTold(SimulatedRequest request) {
        long now = simulation.time.elapsedNanos();
        if (request.process.isDead() || request.process.clock.isStalled() || simulation.faults.suspensions() > 0)
            return;
        if (request.turning) return;
        if (request.notHeldSince < 0) {
            request.notHeldSince = now;
            simulation.eventCounts.count(Event.LOSS);
            if (simulation.faults.calm() && request.lasting())
                simulation.fail(request + " is lost although nothing went wrong");
            if (request.target.isSeveral() && request.target.names().stream().anyMatch(request::believes))
                simulation.eventCounts.count(Event.HALF_LOST);
        }
        if (!request.lost.isDone() && now - request.notHeldSince > 1_000_000)
            simulation.fail(request + " has lost its lease and is not told");
    }

    private void checkProgress(NameState state, long now) {
        for (SimulatedRequest request : state.waiting) {
            if (!request.process.isWell(simulation.longestLease())) continue;
            long stall = now - Math.max(Math.max(state.lastBlocked, request.asked), simulation.lastServerFault);
            longestStall = Math.max(longestStall, stall);
            if (stall > simulation.longestStall())
                simulation.fail(
                        request + " waits since " + stall / 1_000_000 + " ms and nobody keeps it from " + state.name);
            return;
        }
    }

    /** At the end of the run nobody holds or waits. */
    void checkNothingIsLeft() {
        for (NameState state : states.values()) {
            for (SimulatedRequest request : state.waiting)
                if (!request.process.isDead()) simulation.fail(request + " still waits at the end");
            if (!state.held.isEmpty()) simulation.fail(state.held + " still hold at the end");
        }
    }

    private static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }
}
