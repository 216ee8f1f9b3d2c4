package dev.holdfast.lock.engine;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.AskedAt;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the requests of one attempt may have left in the store, under which owner ids, and how that is undone.
 *
 * <p>Invariant: every id that may hold the name or wait for it is released, unless it becomes a lease. An id that the store has
 * certainly never executed a request for is not: that would only add to an overload.
 *
 * <p>The id changes after a reconnect, since a clone of this process may have the same one, and for a longer claim, which is part
 * of the id. The old id is released <em>before</em> the new one is sent, so the attempt never finds the name taken by itself.
 *
 * <p>Used under the resource's mutex, except where a method says otherwise.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a release never fails
final class StoreFootprint {

    /** How long a store keeps a queue that nobody polls. A waiter's entry outlasts its lease, so its removal is retried longer. */
    private static final Duration QUEUE_TTL = Duration.ofMinutes(5);

    private final Services services;
    private final String name;
    private OwnerId owner;

    /** The id that the next request is to use; null to keep the present one. */
    private @Nullable OwnerId nextOwner;

    private List<OwnerId> staleOwners = List.of();
    private StoreAnswers answers = StoreAnswers.NONE;
    private boolean hasReply;
    private boolean mayBeInStore;

    /** Whether a request was executed, or has an unknown outcome. If not, there is nothing to undo. */
    private boolean mayBeExecuted;

    private boolean mayHold;
    private Duration longestLease = Duration.ZERO;

    StoreFootprint(Services services, String name, OwnerId owner) {
        this.services = services;
        this.name = name;
        this.owner = owner;
    }

    OwnerId owner() {
        return owner;
    }

    /** Earlier ids that may still hold the name or wait for it. Each request releases them first. */
    List<OwnerId> staleOwners() {
        return staleOwners;
    }

    StoreAnswers answers() {
        return answers;
    }

    /** Whether the store has replied "granted" or "busy". */
    boolean hasReply() {
        return hasReply;
    }

    /** Whether the store may have the owner as a holder or in its queue. */
    boolean mayBeInStore() {
        return mayBeInStore;
    }

    boolean mayBeExecuted() {
        return mayBeExecuted;
    }

    /** Whether an earlier request was granted or has failed, so that the owner may be the holder. */
    boolean mayHold() {
        return mayHold;
    }

    /** The longest lease requested so far: after that time a grant has expired in the store. */
    Duration longestLease() {
        return longestLease;
    }

    // ---- changing the owner id

    void replaceOwner() {
        nextOwner = services.owners.successorOf(owner, owner.claim());
    }

    /** So many grants have expired unconfirmed. Without a longer claim a slow client would never be served. */
    void lengthenClaim(int misses) {
        Duration claim = services.owners.claims.afterMiss(owner.claim(), misses, longestLease);
        OwnerId longer = services.owners.successorOf(owner, claim);
        if (longer.claim().compareTo(owner.claim()) > 0) nextOwner = longer;
    }

    boolean isOwnerOutdated() {
        return nextOwner != null;
    }

    /** Switches to the next id before a request. Returns false if there is none. */
    boolean switchOwner(List<Runnable> actions) {
        OwnerId next = nextOwner;
        if (next == null) return false;
        OwnerId old = owner;
        if (mayBeInStore && mayBeExecuted)
            staleOwners = Stream.concat(staleOwners.stream(), Stream.of(old)).toList();
        if (answers.failures() > 0 && mayBeExecuted) actions.add(() -> leave(old, true));
        owner = next;
        nextOwner = null;
        return true;
    }

    // ---- requests and their outcomes

    void recordRequest(Duration lease, boolean queues) {
        if (lease.compareTo(longestLease) > 0) longestLease = lease;
        mayBeInStore |= queues;
    }

    /** Records any reply, also to an abandoned attempt. */
    void recordReply(Reply reply) {
        mayBeExecuted = true;
        staleOwners = List.of();
        hasReply |= !(reply instanceof Reply.NotHolder);
        mayHold |= reply instanceof Reply.Granted;
        mayBeInStore |= reply instanceof Reply.Granted;
    }

    /** Records any failure, also of an abandoned attempt. */
    void recordFailure(boolean isOutcomeUnknown) {
        mayBeExecuted |= isOutcomeUnknown;
        mayHold = true;
    }

    /** The attempt goes on waiting. */
    void countBusy(Reply.Busy busy) {
        answers = StoreAnswers.BUSY;
        mayBeInStore |= busy.maybeIdle();
    }

    /** The attempt has to retry, or to give up. */
    void countFailure(AskedAt sent, Throwable why) {
        boolean unsent = why instanceof BackendUnavailableException unavailable && unavailable.isUnsent();
        mayBeInStore = !unsent || hasReply || answers.failures() > 0;
        answers = answers.withFailure(sent, why, mayBeInStore);
    }

    // ---- the undo

    /** Releases all ids that may be in the store, and then completes {@code removed}. */
    void undo(boolean isInFlight, CompletableFuture<Boolean> removed, List<Runnable> actions) {
        boolean mayArriveLate = isInFlight || answers.failures() > 0;
        for (OwnerId stale : staleOwners) actions.add(() -> leave(stale, true));
        if ((mayBeInStore || mayArriveLate) && (mayBeExecuted || isInFlight))
            actions.add(() -> leave(owner, mayArriveLate).thenRun(() -> removed.complete(true)));
        else removed.complete(true);
    }

    /** The request that was in flight during {@link #undo} has ended. The release may have overtaken it. */
    void undoAgain(@Nullable Reply reply, CompletableFuture<Boolean> handled, List<Runnable> actions) {
        if (reply != null && mayBeInStore) actions.add(() -> leave(owner, false).thenRun(() -> handled.complete(true)));
        else actions.add(() -> handled.complete(true));
    }

    /** Runs after the mutex is released. */
    private CompletableFuture<?> leave(OwnerId id, boolean mayArriveLate) {
        Duration longest = answers.wasBusy() && longestLease.compareTo(QUEUE_TTL) < 0 ? QUEUE_TTL : longestLease;
        return mayArriveLate
                ? RetryingRelease.leaveAgain(services, name, id, longest)
                : RetryingRelease.leave(services, name, id, longest);
    }
}
