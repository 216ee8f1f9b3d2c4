package dev.holdfast.lock.exploration;

import dev.holdfast.lock.spi.OwnerId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What has to be true after each event, as the page of guarantees says it. Keeps the first thing that was not. */
final class Guarantees {

    private record Grant(OwnerId owner, long number) {}

    private final Run run;
    private final List<Hold> holds = new ArrayList<>();
    private final Set<Grant> grants = new HashSet<>();
    private long lastGrant;
    private long lastToken;
    private boolean kept = true;

    /** Until when two may hold the lock: one lease after the server has forgotten it, or has ended it too early. */
    private long twoMayHoldUntil = -1;

    /** Whether the server has forgotten the last token, and not granted anything since. */
    private boolean tokenForgotten;

    Guarantees(Run run) {
        this.run = run;
    }

    /** Notes the first violation. The run ends after the event, because the engine catches what callbacks throw. */
    void broken(String what) {
        if (kept) run.story.end(what);
        kept = false;
    }

    boolean areKept() {
        return kept;
    }

    void serverHas(Fault fault) {
        tokenForgotten |= fault == Fault.FORGETS || fault == Fault.FAILS_OVER;
        if (fault.breaksAPlainLock()) twoMayHoldUntil = run.time.elapsedNanos() + Setting.LEASE.toNanos();
    }

    private boolean twoMayHold() {
        return run.time.elapsedNanos() <= twoMayHoldUntil;
    }

    /** The server's grants are numbered upwards, whatever it has lost. */
    void granted(OwnerId owner, long number) {
        if (!grants.add(new Grant(owner, number))) return;
        run.story.tell("the server grants the lock to ", owner.client(), ", with ", run.story.token(number));
        // Only a clock that is not behind the last token can make a larger one if that is forgotten.
        boolean startsAnew = tokenForgotten && run.server.wallMillis() * 1000 <= lastGrant;
        if (startsAnew) lastToken = 0;
        else if (number <= lastGrant) broken("the server's tokens do not grow");
        tokenForgotten = false;
        lastGrant = number;
    }

    void begins(Hold hold) {
        long token = hold.lease.fencingToken();
        holds.add(hold);
        if (!isExcused(hold) && hold.lease.remaining().compareTo(Setting.LEASE.dividedBy(2)) < 0)
            broken(hold + " begins with a lease of " + hold.lease.remaining().toMillis() + " ms");
        check();
        if (token <= lastToken && !twoMayHold()) broken("the token of " + hold + " is not larger than all before");
        lastToken = Math.max(lastToken, token);
    }

    void ends(Hold hold) {
        holds.remove(hold);
    }

    /** After each event. */
    void check() {
        for (Hold hold : holds)
            if (hold.isLostInSilence(run.time.elapsedNanos())) broken(hold + " has lost the lock, and is not told");
        checkAsAUser();
        if (twoMayHold()) return;
        Hold believer = null;
        for (Hold hold : holds) {
            if (!hold.isBelieved()) continue;
            if (believer != null) broken(believer + " and " + hold + " both hold the lock");
            believer = hold;
        }
    }

    /** A hold lasts from the return of {@code acquire()} to the release, whatever {@code isHeld()} says. */
    private void checkAsAUser() {
        Hold inside = null;
        for (Hold hold : holds) {
            if (isExcused(hold)) continue;
            if (hold.isLost()) broken(hold + " has lost a lease that a plain lock would have kept");
            if (inside != null) broken(inside + " and " + hold + " both hold the lock");
            inside = hold;
        }
    }

    private boolean isExcused(Hold hold) {
        return hold.worker.process.excused || hold.began <= twoMayHoldUntil;
    }

    /** When nothing happens any more. */
    void checkEnd() {
        for (Worker worker : run.workers) if (!worker.isDone()) broken(worker + " waits for ever");
        for (Process process : run.processes)
            if (!process.isDead() && process.hasTimers()) broken(process + " still has timers at the end");
        // Nobody can release what a crashed process had, or what a request asked for that arrived seconds later.
        boolean excused = run.chances.happened(EnumSet.of(Fault.CRASHES, Fault.LEASE_LATE));
        if (!run.isFree(excused ? 4 : 0)) broken("the lock is not free at the end");
    }
}
