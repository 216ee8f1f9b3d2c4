package dev.holdfast.lock.engine;

import dev.holdfast.lock.engine.ReleaseQueue.Release;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Mode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request behind its own client's releases of the same names, so that a try does not find a finished call busy.
 *
 * <p>Invariant: from its start until its first reply or failure, a lease's release is recorded under its name, as deferred or as
 * sent, unless a later release of that name was sent. It is recorded as sent before it stops being deferred, so a request cannot miss
 * it in between. A request never waits for a release, and is repeated at most once.
 *
 * <p>Thread-safe. The deferred releases change only under the mutex of the {@link ReleaseQueue}, together with that queue.
 */
final class ReleaseOrder {

    /** The most releases of one name that a request takes along. More would delay the commands of other callers. */
    private static final int MAX_ALONG = 100;

    private final Consumer<String> sendFirstDeferred;

    /** The releases that were queued because too many were in flight, by name and in FIFO order. Contains no retries. */
    private final Map<String, Deque<Release>> deferred = new ConcurrentHashMap<>();

    /** The last release of a lease that was sent for each name, until its reply or failure. */
    private final Map<String, Release> lastSent = new ConcurrentHashMap<>();

    /** @param sendFirstDeferred sends the oldest deferred release of a name at once, if there still is one */
    ReleaseOrder(Consumer<String> sendFirstDeferred) {
        this.sendFirstDeferred = sendFirstDeferred;
    }

    /**
     * Sends the deferred releases that a request needs, and the request right behind them.
     *
     * <p>Redis replies in the order of execution. So a refusal that arrives before the reply to an earlier release has overtaken that
     * release: the server had not cached the release's script, or another thread was still writing the command. The release is on
     * its way by then, so the request is repeated at once.
     *
     * @param mayRepeat whether a reply refuses a try that is still wanted, and has left nothing in the store
     */
    <T> CompletionStage<T> request(
            List<String> names, Mode mode, Supplier<CompletionStage<T>> request, Predicate<T> mayRepeat) {
        // Each release frees at least one permit. A writer needs the releases of all readers.
        int needed = mode.kind().isExclusive() ? MAX_ALONG : Math.min(mode.weight(), MAX_ALONG);
        List<Release> ahead = new ArrayList<>(0);
        for (String name : names) {
            for (int i = 0; i < needed && deferred.containsKey(name); i++) sendFirstDeferred.accept(name);
            Release last = lastSent.get(name);
            if (last != null) ahead.add(last);
        }
        CompletableFuture<T> first = Futures.ask(request);
        if (ahead.isEmpty()) return first;
        // If the store was faster than this thread, the order of the replies is unknown.
        boolean isOrderUnknown = first.isDone();
        Predicate<Release> isOvertaken = each -> (isOrderUnknown || each.isInFlight()) && !each.isKept();
        return first.thenCompose(
                reply -> ahead.stream().anyMatch(isOvertaken) && mayRepeat.test(reply) ? request.get() : first);
    }

    /** Call under the queue's mutex. */
    void recordDeferred(Release release) {
        deferred.computeIfAbsent(release.name(), name -> new ArrayDeque<>(1)).add(release);
    }

    /** Call under the queue's mutex. */
    @Nullable
    Release firstDeferred(String name) {
        Deque<Release> ofName = deferred.get(name);
        return ofName == null ? null : ofName.peek();
    }

    /** A release leaves the queue to be sent. If it is deferred, it is the first of its name. Call under the queue's mutex. */
    void recordDequeued(Release release) {
        recordSent(release);
        Deque<Release> ofName = deferred.get(release.name());
        if (ofName == null || !release.equals(ofName.peek())) return;
        ofName.remove();
        if (ofName.isEmpty()) deferred.remove(release.name());
    }

    /** Ignores the undo of an attempt: its reply could arrive first, and would hide the release of a lease. */
    void recordSent(Release release) {
        if (release.endsALease()) lastSent.put(release.name(), release);
    }

    /** A release has its reply, has failed, or is no longer needed. */
    void recordEnded(Release release) {
        lastSent.remove(release.name(), release);
    }
}
