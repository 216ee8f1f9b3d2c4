package dev.holdfast.lock.engine;

import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.AskedAt;
import dev.holdfast.lock.internal.Deadline;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease in the store: the time during which one owner id is a holder there. Consecutive local holds share it.
 *
 * <p>A store lease goes through these states:
 *
 * <ul>
 *   <li><b>Held</b>: the store has granted the full lease. It is renewed every third of its length for as long as one of
 *       its holds asks for that.
 *   <li><b>Retained</b>: nobody here holds it, and the store still does not know. The next caller here gets it as by a
 *     hand-over. It ends when the retention is over, or as soon as another client wants the name.
 *   <li><b>Reserved</b>: a {@link Conversion} is in progress. The lease is neither shared nor handed over, and a refused
 *     renewal does not end it.
 *   <li><b>Lost</b>: expired, refused or revoked, and no longer renewed. Its holders may still be working, so it is released
 *     in the store only when the last of them has released it.
 *   <li><b>Released</b>.
 * </ul>
 *
 * <p>Invariant: all holds of a lease have the same options and the same grant. Each hand-over increments the hand-over
 * number. Grant and hand-over number together are the fencing token.
 *
 * <p>Failure cases: a renewal without an answer proves nothing. Another renewal follows after a tenth of the lease, and
 * so on until the deadline, which decides. A renewal that the store refuses ends the lease at once. After a reconnect the
 * server may be one that does not know the lease, so the lease is revalidated at once.
 *
 * <p>Used under the resource's mutex. Any thread may read the deadline and the owner.
 */
final class StoreLease implements Runnable {

    /** The fencing token has room for this many holds of one grant. */
    private static final int TOKENS_OF_GRANT = 256;

    /**
     * A retained lease may need more tokens than its grant has. Then the numbers of this many later grants are reserved for
     * it, ahead of need. They are microseconds of the store's clock, and used more slowly than that, so that no later grant
     * is numbered far ahead of the clock.
     */
    private static final int RESERVED_GRANTS = 10_000;

    /** The clocks of client and store may differ by that without a reason to look closer, in milliseconds. */
    private static final long CLOCKS_DIFFER = Duration.ofHours(1).toMillis();

    /** After so many hand-overs more will follow. */
    private static final int BUSY_FROM = 8;

    /** Longest time for which a lease is handed over locally, so that other clients get their turn. */
    private static final long LONGEST_TURN = Duration.ofMillis(12).toNanos();

    /** How often a lease is revalidated while it is in doubt, or while local callers wait for it. Its key may have been deleted. */
    static final long POLL_INTERVAL = Duration.ofSeconds(1).toNanos();

    /** A renewal may be sent early by the lease divided by this, to share a batch with others. */
    private static final int MAX_EARLY_SHARE = 256;

    /**
     * So many leases that were acquired one after the other are due at the same time, and share a batch. They lie close
     * together in the memory of the client and of the server, so that both find them sooner.
     */
    private static final int NEIGHBOURS = 100;

    final OwnerId owner;
    final LeaseOptions options;

    private final LocalResource resource;
    private final LockClient client;
    private final long grant;
    final long startedAt;

    /** Mutable only with two holds or more: a client may have thousands of leases with one. */
    private List<Hold> holds = List.of();

    /**
     * The parts of the {@link #deadline()}. An old object that refers to a new one costs the garbage collector more than the
     * whole renewal. A thread that reads the old time with the new other parts sees a lease that is certain all the same: the
     * store has confirmed the longer one by then.
     */
    private volatile long end;

    private volatile long lead;
    private volatile long slack;
    private final TimerQueue.Timer timer;
    private long handOvers;

    /** How many holds there may be before the tokens are used up. */
    private long tokens = TOKENS_OF_GRANT;

    private boolean reservesTokens;

    /** Whether another client wants the name, so that the lease is no longer retained. */
    private boolean wanted;

    private TimerQueue.@Nullable Timer retentionTimer;
    private boolean ended;

    /** Whether the store has replied to a release. A yield that this release has overtaken finds no holder, which is no loss. */
    private volatile boolean releaseAnswered;

    /** Whether the store has not confirmed the lease since the last reconnect or eviction. */
    private boolean inDoubt;

    /** When the request was sent by which the store last confirmed the lease. */
    private long confirmedAt;

    /** When the first renewal since the last reply or failure was sent; null if there is none. */
    private @Nullable AskedAt unanswered;

    /** How often the holder has shortened the lease. A renewal from before that must not extend the deadline. */
    private int shortenings;

    /** Whether no caller ever received it. The minimum hold does not apply then. */
    private boolean unused;

    /** For how long the name stays taken after the release, if its holder has said so. */
    private @Nullable Duration rest;

    /** Whether a conversion is in progress, which excludes sharing, hand-overs and the loss by a refused renewal. */
    private volatile boolean reserved;

    StoreLease(LocalResource resource, OwnerId owner, LeaseOptions options, long grant, Deadline deadline) {
        this.resource = resource;
        this.client = resource.client();
        this.owner = owner;
        this.options = options;
        this.grant = grant;
        setDeadline(deadline);
        this.startedAt = client.time.nanos();
        this.timer = new TimerQueue.Timer(this);
    }

    /** How long the store may keep the name for a lease that is never renewed. */
    static Duration longest(LeaseOptions options) {
        Duration minimum = options.minimumHold();
        return options.duration().compareTo(minimum) < 0 ? minimum : options.duration();
    }

    Deadline deadline() {
        long nanos = end;
        return new Deadline(nanos, lead, slack);
    }

    /** The time comes last, since it is read first. */
    private void setDeadline(Deadline deadline) {
        lead = deadline.lead();
        slack = deadline.slack();
        end = deadline.nanos();
    }

    /** Whether the grant's number, which contains the store's time, is far ahead of our clock. One of the two is wrong, or was. */
    boolean isFromTheFuture() {
        return grant / 1000 - client.time.wallMillis() > CLOCKS_DIFFER;
    }

    long fencingToken() {
        return grant * TOKENS_OF_GRANT + handOvers;
    }

    /** The current holds: one, or several of readers. */
    List<Hold> holds() {
        return holds;
    }

    void add(Hold hold) {
        if (holds.isEmpty()) {
            holds = List.of(hold);
        } else {
            if (holds.size() == 1) holds = new ArrayList<>(holds);
            holds.add(hold);
        }
    }

    void remove(Hold hold) {
        if (holds.size() > 2) holds.remove(hold);
        else if (holds.contains(hold))
            holds = holds.size() == 1 ? List.of() : List.of(holds.get(1 - holds.indexOf(hold)));
    }

    /** Sets the first timer. It counts from the request, whose reply may have been late. */
    void begin() {
        long requested = end - Deadline.certain(options.duration().toNanos());
        schedule(requested - startedAt < 0 ? requested : startedAt);
    }

    boolean isRecentlyConfirmed(long now) {
        return now - confirmedAt < POLL_INTERVAL;
    }

    /** Whether a renewal is in flight, whose reply tries may be awaiting. */
    boolean isRenewing() {
        return unanswered != null;
    }

    /** A local caller has begun to wait: revalidates the lease as soon as its last confirmation is a second old. */
    void poll(long now, List<Runnable> actions) {
        if (!isRecentlyConfirmed(now)) pollNow(actions);
        else if (unanswered == null && timer.due() - confirmedAt > POLL_INTERVAL)
            setRenewalTimer(confirmedAt + POLL_INTERVAL);
    }

    void pollNow(List<Runnable> actions) {
        if (unanswered != null) return;
        checkHolders(actions);
        revalidate(client.time.nanos(), actions);
        actions.add(client.renewals::send);
    }

    void end() {
        ended = true;
        client.timers.cancel(timer);
        client.timers.cancel(retentionTimer);
    }

    /** Ends all holds against the will of their callers. */
    void lose(LossCause cause, List<Runnable> actions) {
        // A retained lease may have been lost during an earlier hold, whose release sent nothing.
        if (holds.isEmpty() && cause == LossCause.REFUSED) actions.add(() -> logLoss(cause));
        for (Hold hold : holds) {
            hold.checkAbandoned(actions);
            hold.lose(cause, client, actions);
        }
    }

    /** After this the release of a lost hold sends nothing: a clone of this process may hold the lease under the same id. */
    void disown() {
        holds = List.of();
    }

    boolean beganBefore(long time) {
        return startedAt - time < 0;
    }

    /**
     * The outcome of releasing this lease. Logs the loss if the first reply reveals one. For any thread.
     *
     * @param wasHolder the store's answer
     * @param repeated whether the release was sent before; "not the holder" is then expected, and no loss
     */
    ReleaseOutcome outcome(boolean wasHolder, boolean repeated) {
        boolean isFirst = !releaseAnswered;
        releaseAnswered = true;
        if (isFirst && !wasHolder && !repeated) logLossFoundByRelease();
        if (wasHolder) return ReleaseOutcome.RELEASED;
        if (deadline().remaining(client.time) == 0) return ReleaseOutcome.EXPIRED;
        return repeated ? ReleaseOutcome.RELEASED : ReleaseOutcome.LOST;
    }

    /**
     * A lease that has expired by the monotonic clock did so after the release had begun, and is no loss. One that has
     * expired only by the wall clock was held through a suspension.
     */
    private void logLossFoundByRelease() {
        Deadline deadline = deadline();
        if (deadline.remaining(client.time) > 0) logLoss(LossCause.REFUSED);
        else if (!deadline.isOver(client.time.nanos()) && options.renewal() == LeaseOptions.Renewal.AUTOMATIC)
            logLoss(LossCause.EXPIRED);
    }

    void logLoss(LossCause cause) {
        client.lossLog.add(resource.subject(), cause, options.duration());
    }

    /** Whether the next caller may take the lease over without asking the store. */
    boolean mayPassOn(Hold from, AcquireRequest to, long now) {
        return holds.size() == 1 && !from.isPastMaximum(now) && isFreeAfterRelease() && isOpenTo(to, now);
    }

    /** Whether the lease may stay here when this hold, the only one, has been released and nobody waits. */
    boolean mayBeRetained(Hold last, long now) {
        return owner.isRetaining()
                && mayYield()
                && !wanted
                && now - startedAt < options.retention().toNanos()
                && handOvers < tokens - 1
                && !last.isPastMaximum(now)
                && !client.isClosed();
    }

    /** Sets the end of the retention, which is the same for all pauses between the holds of this lease. */
    void retain() {
        if (retentionTimer == null)
            retentionTimer = client.timers.at(
                    startedAt + options.retention().toNanos(),
                    () -> resource.runUnderMutex(actions -> resource.giveUpRetained(this, actions)));
    }

    /** Another client wants the name: the lease is retained no longer, and handed over no longer than others are. */
    void wanted() {
        wanted = true;
        client.sharedNames.wanted(resource.name(), options.retention());
    }

    /**
     * Whether one more reader may share the lease. Excluded are options that belong to one holder: manual renewal,
     * maximum and minimum hold.
     */
    boolean mayBeSharedWith(AcquireRequest another) {
        return owner.mode().kind() == Kind.READ && isShareable(options) && isOpenTo(another, client.time.nanos());
    }

    static boolean isShareable(LeaseOptions options) {
        return options.renewal() == LeaseOptions.Renewal.AUTOMATIC
                && options.maximumHold().isEmpty()
                && options.minimumHold().isZero();
    }

    /**
     * Until when the name stays taken even if the lease ends before: the end of the minimum hold, or the start of the
     * lease if there is no minimum.
     */
    long keptUntil() {
        if (unused) return startedAt;
        return rest == null ? startedAt + options.minimumHold().toNanos() : client.time.nanos() + rest.toNanos();
    }

    /** The name stays taken for this time after the release, in place of the minimum hold. */
    void keepAfterRelease(Duration time) {
        rest = time;
    }

    private boolean isFreeAfterRelease() {
        return options.minimumHold().isZero() && (rest == null || rest.isZero());
    }

    void waiveMinimumHold() {
        unused = true;
    }

    /** Whether the store can exchange the lease for a place in the queue when it ends. */
    boolean mayYield() {
        return owner.mode().kind().isExclusive() && !reserved && isFreeAfterRelease();
    }

    /**
     * The time from which a caller that came at {@code arrival} counts as waiting. If the lease was handed over locally,
     * that is the start of the lease at the earliest.
     */
    long waitingSince(long arrival) {
        return handOvers > 0 && startedAt - arrival > 0 ? startedAt : arrival;
    }

    boolean isOpenTo(AcquireRequest request, long now) {
        return !ended
                && !reserved
                && handOvers < tokens - 1
                && now - startedAt < longestTurn()
                && owner.mode().equals(request.mode)
                && options.equals(request.options)
                && hasEnoughLeft(now);
    }

    private long longestTurn() {
        return wanted || !owner.isRetaining()
                ? LONGEST_TURN
                : Math.max(LONGEST_TURN, options.retention().toNanos());
    }

    /**
     * Whether the next caller gets enough of the lease: half with automatic renewal, which is on the way by then, and nearly all
     * with manual renewal.
     */
    private boolean hasEnoughLeft(long now) {
        long left = deadline().remaining(client.time, now);
        return options.renewal() == LeaseOptions.Renewal.AUTOMATIC
                ? left >= options.duration().toNanos() / 2
                : left >= Deadline.certain(lease(now).toNanos()) / 10 * 9;
    }

    /** The length to ask for in a renewal: the lease, or the rest of the minimum hold if that is longer. */
    private Duration lease(long now) {
        if (options.minimumHold().isZero()) return options.duration();
        Duration minimum = options.minimumHold().minusNanos(now - startedAt);
        return minimum.compareTo(options.duration()) > 0 ? minimum : options.duration();
    }

    boolean reserve() {
        if (reserved || holds.size() > 1) return false;
        reserved = true;
        return true;
    }

    void unreserve() {
        reserved = false;
    }

    boolean isReserved() {
        return reserved;
    }

    /** Whether a downgrade is in progress. Other readers may hold the name already. */
    boolean isBecomingReader() {
        return reserved && owner.mode().kind() == Kind.WRITE;
    }

    void passOn() {
        handOvers++;
    }

    /** As {@link #passOn()}, for a lease that may be retained: it may need more tokens than its grant has. */
    void passOn(List<Runnable> actions) {
        handOvers++;
        if (reservesTokens || !owner.isRetaining()) return;
        if (tokens == TOKENS_OF_GRANT
                ? handOvers < BUSY_FROM
                : tokens - handOvers > TOKENS_OF_GRANT * RESERVED_GRANTS / 2) return;
        reservesTokens = true;
        long number = grant + tokens / TOKENS_OF_GRANT - 1 + RESERVED_GRANTS;
        // After a failure the lease ends when its tokens are used up. That costs a command or two, and no more.
        actions.add(() -> Futures.ask(() -> client.store.raise(resource.name(), owner, number))
                .whenComplete((held, failure) -> resource.runUnderMutex(after -> {
                    if (!Boolean.TRUE.equals(held)) return;
                    tokens += (long) TOKENS_OF_GRANT * RESERVED_GRANTS;
                    reservesTokens = false;
                })));
    }

    /**
     * One renewal.
     *
     * @param due when it was due
     * @param settle receives the failure, or null, when the renewal is over, for a caller that has asked for it
     */
    private record Renewing(
            long due, Duration lease, @Nullable BiConsumer<@Nullable Throwable, List<Runnable>> settle) {}

    /**
     * Renews the lease for the caller of this hold, and completes {@code done} with the outcome.
     *
     * @param ttl in place of the lease's duration, if not null
     */
    void renew(Hold hold, @Nullable Duration ttl, CompletableFuture<Void> done, List<Runnable> actions) {
        long now = client.time.nanos();
        if (ttl != null && ttl.toNanos() < deadline().remaining(client.time, now)) {
            shorten(ttl, done, actions);
            return;
        }
        checkHolders(actions);
        Duration lease = ttl == null ? lease(now) : ttl;
        send(new Renewing(now, lease, (failure, after) -> settle(hold, failure, done, after)), actions);
        actions.add(client.renewals::send);
    }

    /** A renewal never shortens a lease. The deadline moves first, because the store may execute this without a reply. */
    private void shorten(Duration ttl, CompletableFuture<Void> done, List<Runnable> actions) {
        shortenings++;
        setDeadline(AskedAt.now(client.time).plus(ttl));
        setTimer(end, 0);
        actions.add(() -> Futures.ask(() -> client.store.leaveAfter(resource.name(), owner, ttl))
                .whenComplete((held, failure) -> {
                    if (Boolean.FALSE.equals(held))
                        resource.runUnderMutex(after -> resource.lose(this, LossCause.REFUSED, after));
                    if (Boolean.TRUE.equals(held)) done.complete(null);
                    else done.completeExceptionally(failure == null ? refusal() : Futures.cause(failure));
                }));
    }

    /** Asks the store whether it still has the lease. That does not extend a lease with manual renewal. */
    void confirm(List<Runnable> actions) {
        // A conversion asks anyway.
        if (reserved) return;
        inDoubt = true;
        checkHolders(actions);
        revalidate(client.time.nanos(), actions);
    }

    /** Precedes every renewal, whatever its cause: each one postpones the timer, which may therefore never fire. */
    private void checkHolders(List<Runnable> actions) {
        for (Hold hold : holds) hold.checkAbandoned(actions);
        SelfWait.check(resource, holds, actions);
    }

    private void revalidate(long due, List<Runnable> actions) {
        long now = client.time.nanos();
        Duration lease =
                renewsItself(now) ? lease(now) : Duration.ofMillis(deadline().remaining(client.time, now) / 1_000_000);
        if (!lease.isZero()) send(new Renewing(due, lease, null), actions);
        else setTimer(end, 0);
    }

    /** Adds a request to the next batch of renewals, and sets the timer that repeats it if no reply arrives soon. */
    private void send(Renewing renewing, List<Runnable> actions) {
        AskedAt sent = AskedAt.now(client.time);
        LeaseStore.Renewal request = new LeaseStore.Renewal(resource.name(), owner, renewing.lease);
        if (unanswered == null) unanswered = sent;
        int shortened = shortenings;
        setRenewalTimer(sent.nanos() + options.duration().toNanos() / 10);
        actions.add(() -> client.renewals.add(
                request,
                (held, failure) -> resource.runUnderMutex(after -> {
                    resource.loseExpired(after);
                    if (!ended && !Boolean.FALSE.equals(held))
                        resource.waiting().refuseTries(after);
                    if (shortened != shortenings) unanswered = null;
                    else if (!ended) renewed(sent, renewing, held, failure, after);
                    if (renewing.settle != null)
                        renewing.settle.accept(Boolean.FALSE.equals(held) ? refusal() : failure, after);
                })));
    }

    private LeaseLostException refusal() {
        return new LeaseLostException("the store refused to renew the lease of " + resource.subject());
    }

    private void renewed(
            AskedAt sent,
            Renewing renewing,
            @Nullable Boolean held,
            @Nullable Throwable failure,
            List<Runnable> actions) {
        unanswered = null;
        if (failure != null) {
            if ((inDoubt || resource.isAwaitedLocally())
                    && POLL_INTERVAL < options.duration().toNanos() / 10)
                setRenewalTimer(client.time.nanos() + POLL_INTERVAL);
            tellFailed(Futures.cause(failure), actions);
        } else if (Boolean.TRUE.equals(held)) {
            if (client.isHeard()) tellRenewed(sent.nanos() - renewing.due, actions);
            Deadline later = sent.plus(renewing.lease);
            if (later.isAfter(deadline())) setDeadline(later);
            inDoubt = false;
            schedule(sent.nanos());
        } else if (!reserved) {
            resource.lose(this, LossCause.REFUSED, actions);
        }
    }

    private void tellFailed(Throwable cause, List<Runnable> actions) {
        actions.add(() -> client.tellLater(listener -> listener.renewalFailed(resource.subject(), cause)));
    }

    /** Reports the renewal before the deadline is extended: the remaining time shows how close it was. */
    private void tellRenewed(long afterDue, List<Runnable> actions) {
        Duration late = Duration.ofNanos(Math.max(0, afterDue));
        Duration left = Duration.ofNanos(deadline().remaining(client.time));
        actions.add(() -> client.tellLater(listener -> listener.renewed(resource.subject(), late, left)));
    }

    private void settle(Hold hold, @Nullable Throwable failure, CompletableFuture<Void> done, List<Runnable> actions) {
        if (!hold.isHeld()) actions.add(() -> done.completeExceptionally(hold.endedException()));
        else if (failure != null) actions.add(() -> done.completeExceptionally(Futures.cause(failure)));
        else actions.add(() -> done.complete(null));
    }

    private boolean renewsItself(long now) {
        if (holds.isEmpty()) return options.renewal() == LeaseOptions.Renewal.AUTOMATIC;
        for (Hold hold : holds) if (hold.renewsItself(now)) return true;
        return false;
    }

    /** The store has confirmed a request of this time. Sets the timer to the next renewal, or else to the deadline. */
    private void schedule(long sent) {
        confirmedAt = sent;
        long next = renewsItself(client.time.nanos()) ? nextRenewal(sent, options.duration()) : end;
        setRenewalTimer(resource.isAwaitedLocally() && next - sent > POLL_INTERVAL ? sent + POLL_INTERVAL : next);
    }

    /** Sets the timer to {@code wanted}, or to the deadline if that comes first. */
    private void setRenewalTimer(long wanted) {
        if (wanted - end < 0)
            setTimer(wanted, Math.min(TimerQueue.MAX_EARLY, options.duration().toNanos() / MAX_EARLY_SHARE));
        else setTimer(end, 0);
    }

    private void setTimer(long due, long early) {
        client.timers.set(timer, due, early);
    }

    /** The timer has fired: a renewal is due, or the lease is over. */
    @Override
    public void run() {
        resource.runUnderMutex(actions -> {
            resource.loseExpired(actions);
            if (ended) return;
            checkHolders(actions);
            // A renewal has no timeout of its own, because a late reply still counts.
            if (unanswered != null && client.time.nanos() - unanswered.nanos() >= POLL_INTERVAL)
                tellFailed(new OutcomeUnknownException("the reply to a renewal is overdue", null), actions);
            if (inDoubt || resource.isAwaitedLocally() || renewsItself(client.time.nanos()))
                revalidate(timer.due(), actions);
            else setTimer(end, 0);
        });
    }

    /** A third of the lease after {@code sent}, less up to a tenth of that, so that the batches of many leases spread. */
    private long nextRenewal(long sent, Duration lease) {
        long third = lease.toNanos() / 3;
        long spread = Math.floorMod((owner.number() / NEIGHBOURS * 0x9E3779B97F4A7C15L) >>> 40, 1024L);
        return sent + third - third / 10 * spread / 1024;
    }
}
