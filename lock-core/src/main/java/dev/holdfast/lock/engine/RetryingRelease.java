package dev.holdfast.lock.engine;

import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Retries;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Removes one owner from the store. The release is repeated until the store answers, or until whatever the owner may hold
 * has expired. Used to release a hold, and to undo an attempt that nobody waits for any more.
 *
 * <p>States: in flight; waiting in the {@link ReleaseQueue} for a retry; answered; over, because the lease has expired or
 * the client was closed.
 *
 * <p>Invariant: the caller's future completes within the client's patience, unless a question is in flight then, which is
 * waited for. If there is no answer the outcome is {@link ReleaseOutcome#UNKNOWN}, and the retries go on. In a
 * {@linkplain Retries#failsFast long outage} the caller waits for one attempt, and a closing client makes one more.
 *
 * <p>Failure case: an abandoned question may reach the store <em>after</em> the release, if it sits in a socket that the
 * server has not read yet while the release took another connection. An owner with such a question is therefore released
 * {@value #REPEATS} more times after the first answer. When the store answers again, it has read what was sent before.
 */
final class RetryingRelease {

    private static final long BETWEEN_REPEATS = Duration.ofSeconds(1).toNanos();
    private static final int REPEATS = 2;

    /** A hung server executes a buffered request when it resumes, and the lease begins only then. Hangs up to this are covered. */
    private static final Duration LONGEST_HANG = Duration.ofMinutes(5);

    private final LockClient client;
    private final String name;
    private final OwnerId owner;
    private volatile long startedAt;

    /** After this time the owner has expired in the store, whatever became of it. */
    private final Duration lease;

    /** Until when the name has to stay taken, for a minimum hold. */
    private final long keptUntil;

    /** The lease to release; null if an attempt is undone. */
    private final @Nullable StoreLease storeLease;

    /** Whether another operation may have ended the owner already, so that "not the holder" is no loss. */
    private final boolean repeated;

    private final CompletableFuture<ReleaseOutcome> outcome = new CompletableFuture<>();
    private int failures;
    private int repeats;

    /** Whether a question is in flight. Its answer is waited for even beyond the patience. */
    private volatile boolean inFlight;

    private long sentAt;
    private boolean wasSentAfterClose;
    private TimerQueue.@Nullable Timer patienceTimer;

    private RetryingRelease(
            LockClient client,
            String name,
            OwnerId owner,
            Duration lease,
            @Nullable StoreLease storeLease,
            long keptUntil,
            int repeats,
            long startedAt) {
        this.client = client;
        this.name = name;
        this.owner = owner;
        this.lease = lease;
        this.storeLease = storeLease;
        this.repeated = repeats > 0;
        this.repeats = repeats;
        this.startedAt = startedAt;
        this.keptUntil = keptUntil;
    }

    /**
     * Removes an owner that may hold the name or wait for it. Does not block. Completes when the store has answered, or
     * after the client's patience.
     */
    static CompletableFuture<?> leave(LockClient client, String name, OwnerId owner, Duration lease) {
        long now = client.time.nanos();
        return new RetryingRelease(client, name, owner, lease, null, now, 0, now).send();
    }

    /**
     * Removes the owner of a lease that has ended here, in case the store still has it; not before its minimum hold is
     * over. Goes through the {@link ReleaseQueue}, because other commands are more urgent.
     */
    static void leave(LockClient client, String name, StoreLease over) {
        leaveLater(client, name, over.owner, StoreLease.longest(over.options), over.keptUntil());
    }

    static CompletableFuture<?> leaveLater(
            LockClient client, String name, OwnerId owner, Duration lease, long keptUntil) {
        RetryingRelease release =
                new RetryingRelease(client, name, owner, lease, null, keptUntil, 0, client.time.nanos());
        client.releases.add(release);
        return release.outcome;
    }

    /**
     * As {@link #leave}, for an owner whose last question may still reach the store. Completes after the first answer;
     * the repetitions follow.
     */
    static CompletableFuture<ReleaseOutcome> leaveAgain(LockClient client, String name, OwnerId owner, Duration lease) {
        long now = client.time.nanos();
        Duration retryFor = lease.compareTo(LONGEST_HANG) < 0 ? LONGEST_HANG : lease;
        return new RetryingRelease(client, name, owner, retryFor, null, now, REPEATS, now).send();
    }

    /** Releases a lease. Completes when the store has answered, or after the client's patience. */
    static CompletableFuture<ReleaseOutcome> release(LockClient client, String name, StoreLease storeLease) {
        // A conversion in progress may have ended this owner already.
        boolean repeats = storeLease.isReserved();
        return release(
                client,
                name,
                storeLease,
                StoreLease.longest(storeLease.options),
                repeats ? REPEATS : 0,
                client.time.nanos());
    }

    /**
     * As {@link #release}, for a lease whose exchange for a place in the queue, first sent at {@code startedAt}, may
     * still reach the store.
     */
    static CompletableFuture<ReleaseOutcome> releaseAgain(
            LockClient client, String name, StoreLease storeLease, Duration lease, long startedAt) {
        return release(client, name, storeLease, lease, REPEATS, startedAt);
    }

    private static CompletableFuture<ReleaseOutcome> release(
            LockClient client, String name, StoreLease storeLease, Duration lease, int repeats, long startedAt) {
        long keptUntil = storeLease.keptUntil();
        return new RetryingRelease(client, name, storeLease.owner, lease, storeLease, keptUntil, repeats, startedAt)
                .send();
    }

    private CompletableFuture<ReleaseOutcome> send() {
        if (!client.releases.sendAlone(this)) {
            awaitPatience();
            client.releases.add(this);
        }
        return outcome;
    }

    /** Whether the name has to stay taken for some time yet. */
    boolean isKept() {
        return millisKept() > 0;
    }

    /** In whole milliseconds, rounded up: a minimum hold must not be cut short. */
    private long millisKept() {
        return (keptUntil - client.time.nanos() + 999_999) / 1_000_000;
    }

    /**
     * Whether no release is needed any more: the owner has expired in the store, or the client is closed and its patience
     * is over. With the default patience, a closing client tries at least once.
     */
    boolean isOver() {
        long since = client.time.nanos() - startedAt;
        boolean closed = client.isPatienceSet ? client.isClosed() : wasSentAfterClose;
        boolean over = since >= lease.toNanos() || (closed && since >= client.patience.toNanos());
        if (over) outcome.complete(ReleaseOutcome.UNKNOWN);
        return over;
    }

    /** Sends the release as a command of its own. */
    CompletionStage<Boolean> ask() {
        markSent();
        long delay = millisKept();
        return Futures.ask(() -> delay > 0
                ? client.store.leaveAfter(name, owner, Duration.ofMillis(delay))
                : client.store.leave(name, owner));
    }

    /** The release as part of a batch. The caller has to send it. */
    LeaseStore.Leave leave() {
        markSent();
        return new LeaseStore.Leave(name, owner);
    }

    private void markSent() {
        sentAt = failures == 0 ? startedAt : client.time.nanos();
        wasSentAfterClose = client.isClosed();
        inFlight = true;
    }

    /** Returns false if the store is to be left alone for a backoff. */
    boolean answered(@Nullable Boolean wasHolder, @Nullable Throwable failure) {
        inFlight = false;
        if (failure != null) return !retryAfter(Futures.cause(failure)) && wasSentAfterClose;
        client.retries.recordReply();
        client.timers.cancel(patienceTimer);
        if (!client.tokenMemory.equals(Locks.MAX_TOKEN_MEMORY) || (storeLease != null && storeLease.isFromTheFuture()))
            client.store.keepNumber(name, owner.mode().kind(), client.tokenMemory);
        outcome.complete(
                storeLease == null
                        ? ReleaseOutcome.RELEASED
                        : storeLease.outcome(Boolean.TRUE.equals(wasHolder), repeated || failures > 0));
        if (storeLease != null) client.recentReleases.add(name, storeLease, keptUntil);
        if (repeats-- > 0) client.timers.at(client.time.nanos() + BETWEEN_REPEATS, this::repeat);
        return true;
    }

    /** Returns whether the release is retried. */
    private boolean retryAfter(Throwable cause) {
        failures++;
        if (storeLease != null && !outcome.isDone()) {
            client.retries.recordFailure(cause, sentAt);
            if (client.retries.failsFast(cause, startedAt)) outcome.complete(ReleaseOutcome.UNKNOWN);
        }
        if (isOver() || (wasSentAfterClose && client.retries.failsFast(cause, client.closedAt))) {
            client.timers.cancel(patienceTimer);
            outcome.complete(ReleaseOutcome.UNKNOWN);
            return false;
        }
        awaitPatience();
        client.releases.addFailed(this);
        return true;
    }

    private void awaitPatience() {
        long end = startedAt + client.patience.toNanos();
        if (end - client.time.nanos() <= 0) outcome.complete(ReleaseOutcome.UNKNOWN);
        else if (patienceTimer == null && !outcome.isDone()) patienceTimer = client.timers.at(end, this::patienceOver);
    }

    private void patienceOver() {
        if (!inFlight) outcome.complete(ReleaseOutcome.UNKNOWN);
    }

    private void repeat() {
        startedAt = client.time.nanos();
        client.releases.add(this);
    }
}
