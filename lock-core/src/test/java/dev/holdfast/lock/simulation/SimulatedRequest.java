package dev.holdfast.lock.simulation;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.spi.Kind;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** One caller's request, from the acquire call to the end of its hold. */
final class SimulatedRequest {

    final SimulatedProcess process;
    final String caller;
    final RequestTarget target;

    final LeaseOptions options;
    final boolean waits;
    final long asked;
    final long number;
    Lease lease;
    CompletableFuture<LossCause> lost;
    boolean released;

    /** Whether the call has no timeout of its own. */
    boolean untimed;

    /** Whether it may have left the queue unseen: a call fails only after the undo if replicas are late, or a backoff if it fails fast. */
    boolean mayHaveFailed;

    /** When the call returned. */
    long entered;

    /** Whether a plain lock could have lost this hold. */
    boolean excused;

    /** Whether an upgrade or downgrade is in progress. */
    boolean turning;

    /** Whether it was released or lost during an upgrade or downgrade. */
    boolean givenUpTurning;

    long notHeldSince = -1;
    Runnable cancel;

    SimulatedRequest(
            SimulatedProcess process,
            String caller,
            RequestTarget target,
            LeaseOptions options,
            boolean waits,
            long asked,
            long number) {
        this.process = process;
        this.caller = caller;
        this.target = target;
        this.options = options;
        this.waits = waits;
        this.asked = asked;
        this.number = number;
    }

    /** Whether its lease does not end by itself. */
    boolean lasting() {
        return options.renewal() == LeaseOptions.Renewal.AUTOMATIC
                && options.maximumHold().isEmpty();
    }

    /** Whether the caller has stopped writing, and waits for its downgrade. */
    boolean isGivingUpWriting() {
        return turning && target.kind() == Kind.WRITE;
    }

    /** Whether the caller can believe that it holds this name. */
    boolean believes(String name) {
        return !released
                && !process.isDead()
                && !process.isAsleep()
                && leaseOf(name).isHeld();
    }

    /** The names of a multi-lock are separate holds: one remains when another is lost. */
    Lease leaseOf(String name) {
        return lease instanceof MultiLease several ? several.lease(name) : lease;
    }

    /** Empty for permits, which have no token. */
    OptionalLong token(String name) {
        return leaseOf(name) instanceof LockLease one ? OptionalLong.of(one.fencingToken()) : OptionalLong.empty();
    }

    @Override
    public String toString() {
        return caller + " at " + target;
    }
}
