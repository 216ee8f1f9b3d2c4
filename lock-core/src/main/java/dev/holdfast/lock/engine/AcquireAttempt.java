package dev.holdfast.lock.engine;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockListener.Arrival;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.SemaphoreSizeException;
import dev.holdfast.lock.engine.Deadline.Sent;
import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a {@link LocalResource} to become the holder in the store, under one owner id: what was asked, what was
 * answered, and what that proves.
 *
 * <p>Its {@link State} is one of these:
 *
 * <ul>
 *   <li>{@link Seeking}: the attempt wants a grant. After "busy" the owner is queued in the store, and a message reports the
 *     grant; the attempt also asks again, at least every second, so that a lost message costs no more than that. After a
 *     failure the attempt retries with a growing pause, until the client's patience is over.
 *   <li>{@link Securing}: the store has granted the name, and the replicas that the options require have to confirm the
 *     grant first. If they do not, the attempt seeks again.
 *   <li>{@link Granted}: the end; the attempt has become a {@link StoreLease}.
 *   <li>{@link Abandoned}: the end without a hold; the owner is being removed from the store.
 * </ul>
 *
 * <p>In each state a {@link Question} may be in flight, and never more than one.
 *
 * <p>Invariant: a grant is accepted only with a deadline that is certain. Two rules ensure that for grant messages:
 *
 * <ul>
 *   <li>A busy answer proves that any grant to this owner is made later than the question was <em>sent</em>, and the
 *     grant's number says how much later: see {@link StoreAnswers#grantedAfter}. So a grant message is good until that
 *     time plus the claim.
 *   <li>A busy answer names the last grant made before it. So a message whose number is not above that one is about a
 *     grant that has lapsed.
 * </ul>
 *
 * <p>Failure cases: an answer may arrive after the attempt has ended. If it shows that the owner still holds or waits in
 * the store, a release is sent; see {@link #answeredLate}. An unanswered question may still reach the store after the
 * release, which {@link RetryingRelease} covers. A process that stands still while it is granted the name reads the
 * message when the claim has lapsed, and somebody else has the name by then. It asks again, and gets its place back by
 * the time it has waited.
 *
 * <p>Used under the resource's mutex only.
 */
final class AcquireAttempt {

    static final String TOO_LATE = "the store's answer came after the lease it granted was over";

    /** How long a caller that does not want to wait does so for the answer of a client that may only retain the name. */
    private static final long IDLE_ANSWER = Duration.ofMillis(250).toNanos();

    /** Longest time between two polls while the name is busy. */
    private static final long LONGEST_PAUSE = Duration.ofSeconds(1).toNanos();

    /**
     * Time until the first poll. A store tells the next in its queue when a grant may lapse unconfirmed, but only if it has
     * waited for as long: most have left the queue by then, and cost no message.
     */
    private static final long FIRST_PAUSE = Duration.ofMillis(200).toNanos();

    private static final Backoff RETRIES = new Backoff(Duration.ofMillis(20), Duration.ofMillis(250));

    private sealed interface State {}

    private enum Seeking implements State {
        SEEKING
    }

    /** One for each wait for replicas: their answer may arrive when that wait is over. */
    private static final class Securing implements State {}

    private record Granted(StoreLease lease) implements State {}

    private enum Abandoned implements State {
        ABANDONED
    }

    /** What has happened since the question in flight was sent. */
    private static final class Question {

        /** Whether to ask again as soon as the answer is there. */
        private boolean askAgain;

        /** Whether the answer may report a grant that has been revoked since. */
        private boolean grantMayBeRevoked;
    }

    final OwnerId owner;

    /**
     * Completes with the outcome of releasing the lease that was exchanged for this attempt. Never completes if there was
     * none.
     */
    final CompletableFuture<ReleaseOutcome> yielded = new CompletableFuture<>();

    /** Completes when the store has removed the owner of an abandoned attempt. */
    final CompletableFuture<Void> removed = new CompletableFuture<>();

    private final LocalResource resource;
    private final LockClient client;

    /**
     * The lease that the waiting callers have waited for, if any. They may have come before other clients that are queued
     * by now.
     */
    private final @Nullable StoreLease previousLease;

    /** Arrival time that decides the place in the store's queue. Has no effect once the owner is queued. */
    private long queuedSince;

    /** The lease that the store is to release in favour of this attempt. Null once the store has answered. */
    private @Nullable StoreLease yieldingLease;

    /** Whether this attempt takes the place in the queue that another one had. */
    private boolean hasPlace;

    /** Whether a message has reported the grant that the store is being asked to confirm. */
    private boolean confirms;

    /** Whether the listener knows that somebody waits here. */
    private boolean toldWaiting;

    private State state = Seeking.SEEKING;

    /** Whether the store has said "granted" or "busy" before. */
    private boolean hasAnswered;

    private StoreAnswers answers = StoreAnswers.NONE;
    private @Nullable Question inFlight;
    private @Nullable Sent firstSent;
    private TimerQueue.@Nullable Timer timer;

    /** Whether the store may have this owner as a holder or in its queue. */
    private boolean mayBeInStore;

    /** The longest lease asked for so far: after that time the owner has expired in the store, whatever became of it. */
    private Duration longestLease = Duration.ZERO;

    AcquireAttempt(LocalResource resource, OwnerId owner, @Nullable StoreLease previousLease, boolean yields) {
        this.resource = resource;
        this.client = resource.client();
        this.owner = owner;
        this.previousLease = previousLease;
        this.yieldingLease = yields ? previousLease : null;
    }

    /**
     * Whether another attempt can take the place of this one: nothing is known to be granted, and no lease is being exchanged
     * for it.
     */
    boolean mayStartAnew() {
        return state == Seeking.SEEKING && yieldingLease == null;
    }

    /** An attempt for the same callers under another owner id, which gets the same place in the store's queue. */
    AcquireAttempt successor(OwnerId next) {
        AcquireAttempt successor = new AcquireAttempt(resource, next, previousLease, false);
        successor.hasPlace = mayBeInStore;
        successor.queuedSince = queuedSince;
        successor.toldWaiting = toldWaiting;
        return successor;
    }

    /** Whether the store's last answer was that somebody else comes first. */
    boolean isBusy() {
        return answers.isBusy() && !(state instanceof Securing);
    }

    /** The store's last answer, if that was a failure. */
    @Nullable
    Throwable failure() {
        return answers.failure();
    }

    private boolean hasEnded() {
        return state instanceof Granted || state instanceof Abandoned;
    }

    /** Asks now, or after the answer in flight. */
    void askNow(List<Runnable> actions) {
        if (inFlight != null) inFlight.askAgain = true;
        else if (!(state instanceof Securing)) ask(actions);
    }

    void ask(List<Runnable> actions) {
        Sent sent = Sent.now(client.time);
        Question question = inFlight = new Question();
        client.timers.cancel(timer);
        if (firstSent == null) firstSent = sent;
        Duration lease = StoreLease.longest(resource.waiting().first().options);
        if (lease.compareTo(longestLease) > 0) longestLease = lease;
        boolean queue = resource.waiting().anyWaits();
        StoreLease from = yieldingLease;
        if (!mayBeInStore) queuedSince = arrival(sent);
        Duration waited = Duration.ofNanos(Math.max(0, sent.nanos() - queuedSince));
        mayBeInStore |= queue || from != null;
        actions.add(() -> Futures.ask(() -> send(from, lease, queue, waited))
                .whenComplete((reply, failure) -> resource.runUnderMutex(
                        after -> answered(question, sent, sent.plus(lease), reply, failure, after))));
    }

    private CompletionStage<Reply> send(@Nullable StoreLease from, Duration lease, boolean queue, Duration waited) {
        if (from != null) return client.store.yield(resource.name(), from.owner, owner, lease, waited);
        return queue && !waited.isZero()
                ? client.store.acquire(resource.name(), owner, lease, waited)
                : client.store.acquire(resource.name(), owner, lease, queue);
    }

    /**
     * The arrival time to report to the store, so that the waiting callers get the place they would have had by asking
     * when they came.
     *
     * <ul>
     *   <li>Readers share one place, so the last reader's arrival counts: no writer may wait for a reader that came
     *     later.
     *   <li>A caller that waited while its client handed the lock over locally had its share of that turn. It is placed
     *     behind those that have waited for the end of the turn.
     *   <li>Permits always count from now: they are handed over while an attempt is queued, which would keep its early
     *     place for ever.
     * </ul>
     */
    private long arrival(Sent sent) {
        long last = resource.waiting().assignAttempt(this);
        if (hasPlace) return queuedSince;
        if (previousLease == null || resource.subject().kind() == Kind.SEMAPHORE) return sent.nanos();
        long first = resource.waiting().first().startedAt;
        return resource.subject().kind() == Kind.READ ? last : previousLease.waitingSince(first);
    }

    private void answered(
            Question question,
            Sent sent,
            Deadline deadline,
            @Nullable Reply reply,
            @Nullable Throwable failure,
            List<Runnable> actions) {
        inFlight = null;
        if (reply != null) client.claims.answered(client.time.nanos() - sent.nanos());
        if (reply != null) settleYield(reply instanceof Reply.NotHolder, actions);
        if (hasEnded()) answeredLate(deadline, reply, actions);
        else if (state instanceof Securing) return;
        else if (failure != null) failed(sent, Futures.cause(failure), actions);
        else if (reply instanceof Reply.Granted granted && !question.grantMayBeRevoked)
            answeredGranted(sent, granted, deadline, actions);
        else if (reply instanceof Reply.Busy busy) answeredBusy(question, sent, busy, actions);
        else ask(actions);
    }

    private void answeredGranted(Sent sent, Reply.Granted granted, Deadline deadline, List<Runnable> actions) {
        if (deadline.remaining(client.time) == 0) {
            failed(sent, new OutcomeUnknownException(TOO_LATE, null), actions);
        } else {
            Arrival arrival = confirms ? Arrival.MESSAGE : hasAnswered ? Arrival.POLL : Arrival.FRESH;
            hasAnswered = true;
            acceptGrant(granted.grant(), deadline, arrival, null, actions);
        }
    }

    private void answeredBusy(Question question, Sent sent, Reply.Busy busy, List<Runnable> actions) {
        boolean isFirst = !hasAnswered;
        hasAnswered = true;
        answers = answers.withBusy(sent, busy);
        if (confirms && !question.askAgain) {
            confirms = false;
            cameTooLate(actions);
        }
        mayBeInStore |= busy.maybeIdle();
        long now = client.time.nanos();
        for (AcquireRequest request : resource.waiting().answered(owner.mode(), now))
            if (!busy.maybeIdle() || !request.awaitIdle(now, IDLE_ANSWER))
                resource.waiting().dismiss(request, actions, () -> request.result.complete(null));
        if (hasEnded()) return;
        if (isFirst) beginWaiting(actions);
        // A caller that does not wait was not queued in the store. The waiting callers behind it have to be.
        if (question.askAgain || !mayBeInStore) ask(actions);
        else {
            long pause = pause(busy.remaining());
            timer = client.timers.at(
                    client.time.nanos() + (isFirst ? Math.min(pause, FIRST_PAUSE) : pause), resource::poll);
        }
    }

    private void beginWaiting(List<Runnable> actions) {
        resource.waiting().setTimeouts();
        if (!toldWaiting) actions.add(() -> client.tellLater(listener -> listener.waiting(resource.subject())));
        toldWaiting = true;
    }

    private void failed(Sent sent, Throwable why, List<Runnable> actions) {
        if (why instanceof SemaphoreSizeException) {
            refused(why, actions);
            return;
        }
        countFailure(sent, why);
        long now = client.time.nanos();
        if (!Failures.isTransient(why) || now - failingSince().nanos() >= client.patience.toNanos()) {
            resource.waiting().failAll(why, actions);
            return;
        }
        for (AcquireRequest request : resource.waiting().due(client.time.nanos()))
            resource.waiting().dismiss(request, actions, () -> request.result.completeExceptionally(why));
        if (hasEnded()) return;
        resource.waiting().setTimeouts();
        client.timers.cancel(timer);
        timer = client.timers.at(now + retryPause(), resource::poll);
    }

    /**
     * Notes what the failure leaves behind in the store. An owner that the store has never heard of needs no release,
     * which would only burden the store.
     */
    private void countFailure(Sent sent, Throwable why) {
        boolean unsent = why instanceof BackendUnavailableException unavailable && unavailable.isUnsent();
        mayBeInStore = !unsent || hasAnswered || answers.failures() > 0;
        answers = answers.withFailure(sent, why, mayBeInStore);
    }

    private Sent failingSince() {
        return Objects.requireNonNull(answers.failingSince());
    }

    /**
     * Fails only the requests that asked for the same mode: the other requests here may ask for something that is
     * possible.
     */
    private void refused(Throwable why, List<Runnable> actions) {
        for (AcquireRequest request : resource.waiting().of(owner.mode()))
            resource.waiting().dismiss(request, actions, () -> request.result.completeExceptionally(why));
    }

    /**
     * Handles a grant that was reported by a message. Unless it reserves the name for long enough, and half of that time
     * remains, the store is asked first: its answer is a full lease, and a caller that is woken late on a busy machine still
     * has it.
     */
    void grantMessage(long grant, Duration reserved, List<Runnable> actions) {
        Sent busySince = answers.grantedAfter(grant, client.time, pause(Duration.ZERO) / 4 * 5);
        Sent base = busySince != null ? busySince : firstSent;
        if (base == null || grant <= answers.lastGrant() || state instanceof Securing) return;
        // A lease that is shorter than that does not become longer by it.
        Duration lease = reserved.compareTo(longestLease) < 0 ? reserved : longestLease;
        Deadline deadline = base.plus(lease);
        if (!client.claims.isEnough(lease, longestLease)) {
            confirms = true;
            askNow(actions);
        } else if (deadline.remaining(client.time) >= lease.toNanos() / 2) {
            acceptGrant(grant, deadline, Arrival.MESSAGE, null, actions);
        } else {
            cameTooLate(actions);
            askNow(actions);
        }
    }

    private void cameTooLate(List<Runnable> actions) {
        client.claims.cameTooLate();
        actions.add(() -> client.tellLater(listener -> listener.messageTooLate(resource.subject())));
    }

    /**
     * Asks when the claim of the owner ahead is over, unless a question is due before. A process that stood still when it
     * was granted the name does not release it, and nobody reports that the claim has lapsed.
     */
    void isNext(Duration claim) {
        if (inFlight != null || state != Seeking.SEEKING || timer == null) return;
        long due = client.time.nanos() + pause(claim);
        if (due - timer.due() >= 0) return;
        client.timers.set(timer, due, 0);
    }

    /** The name, which its holder's client seemed only to retain, is in use. */
    void inUse(List<Runnable> actions) {
        for (AcquireRequest request : resource.waiting().all())
            if (request.awaitsIdle) resource.waiting().dismiss(request, actions, () -> request.result.complete(null));
    }

    /** Handles the revocation of a grant that has not been reported here yet. */
    void revoked(List<Runnable> actions) {
        if (inFlight != null) inFlight.grantMayBeRevoked = true;
        state = Seeking.SEEKING;
        askNow(actions);
    }

    /**
     * @param confirmedDurability the durability that the replicas have confirmed for this grant; null if none was asked
     *     for yet
     */
    private void acceptGrant(
            long grant,
            Deadline deadline,
            Arrival arrival,
            @Nullable Durability confirmedDurability,
            List<Runnable> actions) {
        client.timers.cancel(timer);
        settleYield(false, actions);
        LeaseOptions options = resource.waiting().first().options;
        Durability wanted = options.durability().orElse(null);
        if (wanted == null || wanted.equals(confirmedDurability))
            state = new Granted(resource.beginLease(owner, grant, deadline, arrival, actions));
        else secure(grant, arrival, StoreLease.longest(options), wanted, actions);
    }

    private void secure(long grant, Arrival arrival, Duration lease, Durability wanted, List<Runnable> actions) {
        Securing securing = new Securing();
        state = securing;
        mayBeInStore = true;
        if (lease.compareTo(longestLease) > 0) longestLease = lease;
        // The wait may have to stand behind that of others, and a claim would be over by then.
        if (arrival == Arrival.MESSAGE)
            actions.add(() -> Futures.ask(() -> client.store.renew(resource.name(), owner, lease)));
        Sent sent = Sent.now(client.time);
        actions.add(() -> client.awaitCopies(resource.name(), owner, lease, wanted)
                .whenComplete((done, failure) -> resource.runUnderMutex(after -> {
                    if (state != securing) return;
                    state = Seeking.SEEKING;
                    if (failure != null) notSecured(sent, wanted, Futures.cause(failure), after);
                    else if (sent.plus(lease).remaining(client.time) > 0)
                        acceptGrant(grant, sent.plus(lease), arrival, wanted, after);
                    else failed(sent, new OutcomeUnknownException(TOO_LATE, null), after);
                })));
    }

    /**
     * Fails all requests that require the same durability: they would get this grant handed over, or another one that is
     * no safer.
     */
    private void notSecured(Sent sent, Durability wanted, Throwable why, List<Runnable> actions) {
        if (!(why instanceof DurabilityException)) {
            failed(sent, why, actions);
            return;
        }
        resource.waiting().failAll(wanted, why, actions);
        if (!hasEnded()) askNow(actions);
    }

    /**
     * Handles an answer that arrives after the attempt has ended.
     *
     * <ul>
     *   <li>If the attempt became the current lease, a grant confirms that lease.
     *   <li>If that lease has ended, an older answer proves nothing: its release is on the way, and a second one must not
     *     cross it.
     *   <li>Any other grant or place in the queue belongs to nobody, and is released.
     * </ul>
     */
    private void answeredLate(Deadline deadline, @Nullable Reply reply, List<Runnable> actions) {
        resource.loseExpired(actions);
        StoreLease storeLease = resource.storeLeaseOf(owner);
        if (storeLease != null) {
            if (reply instanceof Reply.Granted) storeLease.extend(deadline);
        } else if (reply != null && isNewerThanGrant(reply)) {
            actions.add(() -> leaveLate(reply));
        }
    }

    /**
     * Whether an answer reports a state after the grant that ended the attempt, if there was one. For permits and readers
     * this may be a false positive: a holder that asks again gets a newer number each time.
     */
    private boolean isNewerThanGrant(Reply reply) {
        long entered = state instanceof Granted end ? end.lease().grant() : 0;
        if (reply instanceof Reply.Granted granted) return granted.grant() != entered;
        return mayBeInStore && reply instanceof Reply.Busy busy && busy.lastGrant() >= entered;
    }

    /**
     * Releases what a late answer reported. If that is the lease released before, the name must stay taken for the rest
     * of its minimum hold.
     */
    private void leaveLate(Reply reply) {
        if (state instanceof Granted end && reply instanceof Reply.Granted)
            RetryingRelease.leave(client, resource.name(), end.lease());
        else RetryingRelease.leave(client, resource.name(), owner, longestLease);
    }

    /** Settles the release of the lease that was exchanged for this attempt, if it is still open. */
    private void settleYield(boolean lost, List<Runnable> actions) {
        StoreLease from = yieldingLease;
        if (from == null) return;
        yieldingLease = null;
        ReleaseOutcome outcome = from.outcome(!lost, answers.failures() > 0);
        actions.add(() -> yielded.complete(outcome));
    }

    /** Ends the attempt without a hold, and makes sure that the store removes its owner. */
    void abandon(List<Runnable> actions) {
        state = Abandoned.ABANDONED;
        client.timers.cancel(timer);
        StoreLease from = yieldingLease;
        if (from != null)
            actions.add(() -> RetryingRelease.releaseAgain(client, resource.name(), from, longestLease, startedAt())
                    .thenAccept(yielded::complete));
        boolean mayArriveLate = inFlight != null || answers.failures() > 0;
        if (mayBeInStore || mayArriveLate)
            actions.add(() -> leave(mayArriveLate).thenRun(() -> removed.complete(null)));
        else removed.complete(null);
    }

    private long startedAt() {
        return firstSent == null ? client.time.nanos() : firstSent.nanos();
    }

    private CompletableFuture<?> leave(boolean mayArriveLate) {
        return mayArriveLate
                ? RetryingRelease.leaveAgain(client, resource.name(), owner, longestLease)
                : RetryingRelease.leave(client, resource.name(), owner, longestLease);
    }

    /**
     * Pause until the next poll: a third of the lease, a second at most, and no longer than until the holder's lease
     * ends.
     */
    private long pause(Duration holderRemains) {
        long pause = Math.min(LONGEST_PAUSE, longestLease.toNanos() / 3);
        return holderRemains.isZero() ? pause : Math.min(pause, holderRemains.toNanos() + 1_000_000);
    }

    private long retryPause() {
        return RETRIES.nanos(Math.max(0, answers.failures() - 1));
    }
}
