package dev.holdfast.lock.quorum;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.MemberList;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One member of the quorum: its connection, which is retried in the background, and its availability. Logs when the
 * member stops voting and when it votes again.
 */
final class Member {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.lock.quorum");
    private static final long RECONNECT_PAUSE = Duration.ofSeconds(2).toNanos();

    private final String label;
    private final Supplier<? extends LeaseStore> connector;
    private final Duration longestLease;
    private final TimeSource time;
    private final ReentrantLock connectMutex = new ReentrantLock();
    private final Map<String, GrantListener> clients = new PinnedMap<>();
    private final Map<String, Subscription> subscriptions = new PinnedMap<>();

    /** The reasons that were logged since the member voted last. */
    private final Set<String> loggedFailures = PinnedMap.newSet();

    private volatile @Nullable LeaseStore store;
    private volatile boolean closed;

    /** Why the member does not answer or does not vote; null if its last request was answered. */
    private volatile @Nullable Throwable lastFailure;

    /** What the member said last of itself and the others, and when it was asked for that. */
    private volatile @Nullable MemberList list;

    private volatile long listedAt;
    private volatile @Nullable Long abstainedAt;

    private volatile @Nullable Doubt doubt;
    private volatile boolean keepsNoList;
    private volatile boolean responsive;

    Member(String label, Supplier<? extends LeaseStore> connector, Duration longestLease, TimeSource time) {
        this.label = label;
        this.connector = connector;
        this.longestLease = longestLease;
        this.time = time;
    }

    // ---- requests

    /** Asks the member for a vote. Fails at once if its votes do not count. Never throws. */
    <T> CompletionStage<T> ask(Function<LeaseStore, CompletionStage<T>> vote) {
        Doubt known = doubt;
        return known == null
                ? keep(vote)
                : CompletableFuture.failedFuture(BackendUnavailableException.transientFailure(trouble(), null));
    }

    /** As {@link #ask}, for a vote that the member has given before: it counts as long as it is kept. */
    <T> CompletionStage<T> keep(Function<LeaseStore, CompletionStage<T>> vote) {
        return tell(vote).whenComplete((answer, failure) -> {
            if (failure == null) voted();
        });
    }

    /**
     * Sends what a member also does while it does not vote, such as a release. Fails at once if the member is not
     * connected. Never throws.
     */
    <T> CompletionStage<T> tell(Function<LeaseStore, CompletionStage<T>> operation) {
        LeaseStore reached = store;
        if (reached == null || closed) return CompletableFuture.failedFuture(notConnected());
        CompletionStage<T> stage;
        try {
            stage = operation.apply(reached);
        } catch (RuntimeException e) {
            stage = CompletableFuture.failedFuture(e);
        }
        return stage.whenComplete((answer, failure) -> {
            if (failure != null) failed(Futures.cause(failure));
        });
    }

    private BackendUnavailableException notConnected() {
        if (closed) return BackendUnavailableException.permanentFailure("the store is closed", null);
        Throwable failure = lastFailure;
        return BackendUnavailableException.transientFailure(
                "not connected yet" + (failure == null ? "" : ": " + failure.getMessage()), null);
    }

    /** Whether the member is connected, answered the last request in time, and its votes count. */
    boolean isAvailable() {
        return lastFailure == null && doubt == null && store != null;
    }

    /** Whether it is available, or at least sent its list in time and has not failed since. */
    boolean isResponsive() {
        return responsive || isAvailable();
    }

    private void voted() {
        if (lastFailure == null) return;
        lastFailure = null;
        if (loggedFailures.isEmpty()) return;
        loggedFailures.clear();
        LOG.log(Level.INFO, "member {0} of the quorum votes again", label);
    }

    /**
     * Notes a failed request. A single failure is not logged; a second one in a row with the same cause is, once until
     * the member votes again.
     */
    void failed(Throwable failure) {
        Throwable before = lastFailure;
        lastFailure = failure;
        responsive = false;
        if (closed || before == null || !withoutNumbers(before).equals(withoutNumbers(failure))) return;
        if (loggedFailures.add(withoutNumbers(failure)))
            LOG.log(Level.WARNING, "member {0} of the quorum does not vote: {1}", label, failure.getMessage());
    }

    /** The message without its numbers: times in it differ from failure to failure. */
    private static String withoutNumbers(Throwable failure) {
        return String.valueOf(failure.getMessage()).replaceAll("\\d+", "#");
    }

    // ---- the other members

    /**
     * Names the members to this one, and notes what it answers.
     *
     * @param timeout a reply that takes more nanoseconds does not make the member {@linkplain #isResponsive responsive}
     */
    CompletionStage<?> introduce(List<String> ids, long now, long timeout) {
        return tell(store -> store.introduce(ids)).handle((told, failure) -> {
            if (failure == null) {
                list = told;
                listedAt = now;
                if (!told.abstention().isZero()) {
                    abstainedAt = now;
                    failed(abstains(told.abstention()));
                } else voted();
                responsive = time.nanos() - now < timeout;
            } else if (Futures.cause(failure) instanceof UnsupportedOperationException) {
                if (!keepsNoList)
                    LOG.log(
                            Level.WARNING,
                            "member {0} of the quorum cannot check that all clients list the same members. Configure the same"
                                    + " list in every client, or two clients may hold one lock. Cause: {1}",
                            label,
                            Futures.cause(failure).getMessage());
                keepsNoList = true;
                lastFailure = null;
                responsive = time.nanos() - now < timeout;
            }
            return this;
        });
    }

    private static BackendUnavailableException abstains(Duration left) {
        return BackendUnavailableException.transientFailure(
                "it is new, restarted or flushed, may have forgotten leases, and does not vote for another "
                        + left.toMillis() + " ms",
                null);
    }

    /** What the member said last; null if it was never asked. */
    @Nullable
    MemberList list() {
        return list;
    }

    /** The server's id; empty if it is not known. */
    String id() {
        MemberList known = list;
        return known == null ? "" : known.id();
    }

    boolean hasAnsweredSince(long nanos) {
        return list != null && listedAt - nanos >= 0;
    }

    /** Whether it still abstained {@code nanos} before the last list of {@code other} was requested, or later. */
    boolean hasAbstainedShortlyBefore(Member other, long nanos) {
        Long last = abstainedAt;
        return last != null && other.listedAt - last <= nanos;
    }

    /** Whether the store cannot tell anything of the members. */
    boolean keepsNoList() {
        return keepsNoList;
    }

    /** @param why why the votes of this member do not count from now on; null if they do */
    void doubt(@Nullable Doubt why) {
        Doubt before = doubt;
        doubt = why;
        if (Objects.equals(before, why) || closed) return;
        if (why != null && !why.passes())
            LOG.log(Level.WARNING, "member {0} of the quorum does not count: {1}", label, why.reason());
        else if (before != null && !before.passes())
            LOG.log(Level.INFO, "member {0} of the quorum counts again", label);
    }

    // ---- connection

    /**
     * Connects unless connected, and subscribes the clients that have no subscription yet. After a transient failure
     * another thread tries again later. May block.
     *
     * @throws RuntimeException if the store cannot be a member of a quorum
     */
    void connect() {
        connectMutex.lock();
        try {
            if (closed) return;
            LeaseStore reached = store;
            if (reached == null) store = reached = connectMember();
            for (Map.Entry<String, GrantListener> client : clients.entrySet()) subscribe(reached, client);
        } catch (BackendUnavailableException e) {
            failed(e);
            reconnectLater();
        } finally {
            connectMutex.unlock();
        }
        if (closed) close();
    }

    private void reconnectLater() {
        time.schedule(RECONNECT_PAUSE, () -> {
            try {
                CallbackExecutors.DEFAULT.execute(this::reconnect);
            } catch (Throwable e) {
                // No thread could be started. The timer's thread must not block, so the attempt is postponed.
                reconnectLater();
            }
        });
    }

    private LeaseStore connectMember() {
        LeaseStore connected = connector.get();
        try {
            LeaseStore member = connected.asMember(longestLease);
            lastFailure = null;
            return member;
        } catch (RuntimeException e) {
            connected.close();
            throw e;
        }
    }

    private void subscribe(LeaseStore reached, Map.Entry<String, GrantListener> client) {
        if (subscriptions.containsKey(client.getKey())) return;
        Subscription subscription = reached.subscribe(client.getKey(), client.getValue());
        subscriptions.put(client.getKey(), subscription);
        if (!clients.containsKey(client.getKey())) unsubscribe(client.getKey());
    }

    private void reconnect() {
        try {
            connect();
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /** Subscribes a client, now or as soon as the member is connected. May block. */
    void subscribe(String client, GrantListener listener) {
        clients.put(client, listener);
        reconnect();
    }

    void unsubscribe(String client) {
        clients.remove(client);
        Subscription subscription = subscriptions.remove(client);
        if (subscription != null) subscription.close();
    }

    boolean isReached() {
        return store != null;
    }

    /** The member's label, and its last failure if there is one. */
    String describe() {
        String trouble = trouble();
        return label + (trouble.isEmpty() ? "" : ": " + trouble);
    }

    /** Why there is no vote of this member; empty if there may be one. */
    private String trouble() {
        Throwable failure = lastFailure;
        if (failure != null) return String.valueOf(failure.getMessage());
        Doubt known = doubt;
        return known == null ? "" : known.reason();
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        LeaseStore reached = store;
        if (reached != null) reached.close();
    }

    @Override
    public String toString() {
        return label;
    }
}
