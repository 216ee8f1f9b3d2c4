package dev.holdfast.cli.run;

import dev.holdfast.cli.text.Console;
import dev.holdfast.cli.text.Durations;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Waits until the command and its processes have ended, and ends them when a limit or the lease requires it. They end while
 * the lock is still held: TERM comes so early that a grace period and KILL fit into the rest of the lease.
 *
 * <p>Times are nanoseconds since the start. Not thread-safe.
 */
final class Supervisor {

    private static final long NEVER = Long.MAX_VALUE;
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final int MOST_NAMED = 5;

    private final TimeSource time = TimeSource.system();
    private final long started = time.nanos();
    private final String name;
    private final Lease lease;
    private final ProtectedCommand command;
    private final String program;
    private final Limits limits;
    private final long reserve;
    private final CompletableFuture<String> releaseRequest;

    /** By when all processes must be gone. */
    private long leaseEnd;

    /** The end of the lease as the guardian knows it. */
    private long guardedEnd;

    private long graceEnd = NEVER;
    private long killedAt = NEVER;
    private long exitedAt = NEVER;
    private long nextScan;
    private boolean terminated;
    private boolean aborted;
    private boolean leaseLost;
    private boolean reportedWait;

    Supervisor(LockRequest request, Lease lease, ProtectedCommand command, String program, Limits limits) {
        this.name = request.name();
        this.lease = lease;
        this.command = command;
        this.program = program;
        this.limits = limits;
        this.reserve = limits.reserve(request.options().duration()).toNanos();
        this.releaseRequest = lease.whenReleaseRequested().toCompletableFuture();
    }

    /** Starts the command; returns false if a signal came first. */
    boolean start(List<String> words, Map<String, String> variables) {
        command.guard(Duration.ofNanos(Math.min(reserve, grace())));
        // Before the command starts: this process may stall right after that.
        leaseEnd = now() + lease.remaining().toNanos();
        armGuardian();
        return command.start(words, variables);
    }

    /** Returns the command's exit code; nothing if it was ended for the loss of the lock, or for running too long. */
    OptionalInt awaitEnd() throws InterruptedException {
        Duration tick = Duration.ofNanos(Math.min(reserve / 16, SECOND / 10));
        boolean asked = false;
        while (!(command.awaitExit(tick) && othersAreGone())) {
            checkLease();
            Duration max = limits.max();
            if (max != null && !terminated && Duration.ofNanos(now()).compareTo(max) >= 0)
                abort(() -> "has run for " + Durations.text(max));
            if (!asked && releaseRequest.isDone() && !releaseRequest.isCompletedExceptionally()) {
                asked = true;
                if (limits.yields()) terminate();
                Console.message(releaseRequest.join() + " requests the release of " + name
                        + (limits.yields() ? ": terminating the command" : ""));
            }
            if (now() >= Math.min(graceEnd, leaseEnd - reserve / 5)) kill();
            // What survives KILL, such as a process of another user, keeps the lock as long as there is one.
            if (leaseLost && now() - SECOND > killedAt) break;
            if (exitedAt != NEVER) Thread.sleep(Math.max(1, tick.toMillis() / 4));
        }
        return aborted ? OptionalInt.empty() : OptionalInt.of(command.exitCode());
    }

    private void checkLease() {
        long now = now();
        long remaining = lease.remaining().toNanos();
        // A lock that was taken away is gone already. The command still gets a short grace period.
        leaseEnd = remaining > 0 ? now + remaining : Math.min(leaseEnd, now + reserve * 6 / 5);
        if (remaining <= reserve && !leaseLost) {
            leaseLost = true;
            abort(() -> "is about to lose the lock " + name + cause());
        }
        if (Math.abs(leaseEnd - guardedEnd) > reserve / 16) armGuardian();
    }

    private String cause() {
        // Callbacks run on another thread, a moment after the loss.
        LossCause cause = lease.whenLost()
                .thenApply(each -> each)
                .toCompletableFuture()
                .completeOnTimeout(LossCause.EXPIRED, lease.isHeld() ? 0 : reserve / 4, TimeUnit.NANOSECONDS)
                .join();
        if (cause == LossCause.REVOKED) return ", which was force-released";
        return cause == LossCause.REFUSED ? ", which no longer exists in Redis" : ", which could not be renewed";
    }

    /** The guardian acts a little later than this process, which can say why, and with time to spare for KILL. */
    private void armGuardian() {
        guardedEnd = leaseEnd;
        long left = leaseEnd - now();
        if (terminated) command.endAfter(Duration.ofNanos(left - reserve / 10), Duration.ZERO);
        else command.endAfter(Duration.ofNanos(left - reserve * 7 / 8), Duration.ofNanos(reserve * 3 / 8));
    }

    private void abort(Supplier<String> reason) {
        aborted = true;
        terminate();
        Console.message(program + " " + reason.get() + ": terminating it");
    }

    private void terminate() {
        if (terminated) return;
        terminated = true;
        command.terminate();
        graceEnd = Math.min(graceEnd, now() + grace());
        armGuardian();
    }

    private void kill() {
        List<ProcessEntry> killed = command.kill();
        if (killed.isEmpty() || killedAt != NEVER) return;
        killedAt = now();
        Console.message("sent KILL to " + names(killed) + ": "
                + (killedAt >= graceEnd
                        ? "the grace period of " + Durations.text(limits.graceOrDefault()) + " has expired"
                        : "the lease of " + name + " is expiring"));
    }

    /** After the command's own exit: whether no process is left for which the lock has to stay held. */
    private boolean othersAreGone() {
        long now = now();
        exitedAt = Math.min(exitedAt, now);
        boolean ending = terminated || command.wasSignalled();
        if (ending && limits.grace() != null) graceEnd = Math.min(graceEnd, now + grace());
        if (now < nextScan) return false;
        // A background job may run for hours, and a scan reads a file for each process of the host.
        nextScan = now + Math.min(SECOND, (now - exitedAt) / 10);
        List<ProcessEntry> others = command.survivors();
        // The first second is for processes that are just ending, and for a signal whose handler has not run yet.
        if (others.isEmpty() || now - exitedAt < SECOND) return others.isEmpty();
        List<ProcessEntry> awaited =
                ending ? others : others.stream().filter(command::keepsLock).toList();
        if (awaited.isEmpty()) Console.message(program + " has left " + names(others) + " running without the lock");
        else if (!reportedWait)
            Console.message(program + " has exited; " + name + " stays locked for " + names(awaited));
        reportedWait = true;
        return awaited.isEmpty();
    }

    private static String names(List<ProcessEntry> processes) {
        return processes.stream().limit(MOST_NAMED).map(ProcessEntry::toString).collect(Collectors.joining(", "))
                + (processes.size() > MOST_NAMED ? " and " + (processes.size() - MOST_NAMED) + " more" : "");
    }

    private long grace() {
        // A century, so that sums do not overflow.
        return Math.min(
                        limits.graceOrDefault().toMillis(),
                        Duration.ofDays(36_500).toMillis())
                * 1_000_000;
    }

    private long now() {
        return time.nanos() - started;
    }
}
