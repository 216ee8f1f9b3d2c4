package dev.holdfast.lock.exploration;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.ReleaseOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** The program that each client runs: acquire, read the file, work, write the file, release. */
final class Worker {

    private static final Duration LONGEST_WRITE = Duration.ofSeconds(1);

    private final Run run;
    final Process process;
    private final String id;
    private final DistributedLock lock;
    private int rounds;

    Worker(Run run, Process process, String id) {
        this.run = run;
        this.process = process;
        this.id = id;
        this.lock = process.locks.lock(Run.LOCK, run.setting.options());
        rounds = run.setting.rounds;
    }

    boolean isDone() {
        return process.isDead() || rounds == 0;
    }

    void acquire() {
        run.story.tell(id, " asks for the lock");
        asked().whenComplete((lease, failure) -> {
            if (failure != null) failed(failure instanceof CompletionException ? failure.getCause() : failure);
            else lease.ifPresentOrElse(this::holds, this::givesUp);
        });
    }

    private CompletionStage<Optional<LockLease>> asked() {
        return run.setting == Setting.IMPATIENCE
                ? lock.tryAcquireAsync(Duration.ofMillis(5))
                : lock.acquireAsync().thenApply(Optional::of);
    }

    private void givesUp() {
        run.story.tell(id, " gives up");
        next();
    }

    private void failed(Throwable failure) {
        run.story.tell(id, " is told that the server does not answer");
        if (!(failure instanceof HoldfastException)) run.guarantees.broken(this + " is told " + failure);
        next();
    }

    private void next() {
        if (--rounds > 0) process.after(Duration.ofMillis(1), "asks again", this::acquire);
    }

    private void holds(LockLease lease) {
        Hold hold = new Hold(this, lease, run.time.elapsedNanos());
        run.story.tell(id, " holds the lock, with ", run.story.token(lease.fencingToken() / 256));
        run.guarantees.begins(hold);
        Resource.Version read = run.resource.read(id, lease.fencingToken());
        process.after(run.setting.work(), "has done its work", () -> {
            if (read != null) write(hold, read);
            else release(hold);
        });
    }

    private void write(Hold hold, Resource.Version read) {
        Fault fault = run.chances.next(Fault.OF_A_COMMAND);
        if (fault != Fault.NONE) run.story.tellFault("the write of ", id, " ", fault.text);
        if (fault != Fault.LOST)
            run.after(fault.lasts().plus(Run.HOP), () -> run.resource.write(id, hold.lease.fencingToken(), read));
        boolean answered = fault == Fault.NONE || fault == Fault.OVERTAKEN;
        process.after(
                answered ? fault.lasts().plus(Run.HOP.multipliedBy(2)) : LONGEST_WRITE,
                "has written",
                () -> release(hold));
    }

    private void release(Hold hold) {
        boolean held = hold.lease.isHeld();
        run.story.tell(id, held ? " releases the lock" : " sees that its lease is over");
        run.guarantees.ends(hold);
        hold.lease.releaseAsync().thenAccept(outcome -> {
            if (outcome == ReleaseOutcome.RELEASED && !held && !process.wasSuspended())
                run.guarantees.broken(this + " is told that it released what it did not hold");
        });
        next();
    }

    @Override
    public String toString() {
        return id;
    }
}
