package dev.holdfast.lock.engine;

import dev.holdfast.lock.Durability;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.Mode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The waiting requests of one {@link LocalResource}, in order of arrival, and the ways in which a request ends without a
 * hold: by its timeout, by an answer of the store, or by its caller.
 *
 * <p>A request waits until its timeout has passed. If the store has not answered by then, the request is overdue: the
 * next answer settles it, whatever that answer is.
 *
 * <p>Invariant: when the first request changes, the current attempt must fit the new first one. So whoever removes a
 * request calls {@link LocalResource#replaceMismatchedAttempt}, unless the attempt has just ended.
 *
 * <p>Used under the resource's mutex only.
 */
final class WaitQueue {

    private final LocalResource resource;
    private final TimerQueue timers;

    /** Mutable only with two requests or more: most names have one or none, and a client may hold thousands of names. */
    private Set<AcquireRequest> waiting = Set.of();

    /** Number of requests that do not wait for ever. If there are none, nothing has to be searched. */
    private int withTimeout;

    WaitQueue(LocalResource resource) {
        this.resource = resource;
        this.timers = resource.client().timers;
    }

    void add(AcquireRequest request) {
        if (waiting.contains(request)) return;
        if (waiting.isEmpty()) {
            waiting = Set.of(request);
        } else {
            if (waiting.size() == 1) waiting = new LinkedHashSet<>(waiting);
            waiting.add(request);
        }
        if (request.hasEnd()) withTimeout++;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    boolean contains(AcquireRequest request) {
        return waiting.contains(request);
    }

    AcquireRequest first() {
        return waiting.iterator().next();
    }

    AcquireRequest poll() {
        AcquireRequest first = first();
        remove(first);
        return first;
    }

    /**
     * Notes that the requests waiting now may share what this attempt is granted. Requests that arrive later may not.
     * Returns the arrival time of the last one.
     */
    long assignAttempt(AcquireAttempt attempt) {
        long last = 0;
        for (AcquireRequest request : waiting) {
            request.lastAttempt = attempt;
            last = request.startedAt;
        }
        return last;
    }

    /** Whether any of the requests waits, rather than just tries. */
    boolean anyWaits() {
        for (AcquireRequest request : waiting) if (request.waits()) return true;
        return false;
    }

    List<AcquireRequest> all() {
        return List.copyOf(waiting);
    }

    List<AcquireRequest> of(Mode mode) {
        return waiting.stream().filter(request -> request.mode.equals(mode)).toList();
    }

    /**
     * The requests that a busy answer to a question in this mode settles. Their timeout has passed, and they ask for the
     * same mode or are queued behind a request that goes on waiting.
     */
    List<AcquireRequest> answered(Mode mode, long now) {
        if (withTimeout == 0) return List.of();
        List<AcquireRequest> settled = new ArrayList<>();
        boolean behind = false;
        for (AcquireRequest request : waiting) {
            if (!request.isDue(now)) behind = true;
            else if (behind || request.mode.equals(mode)) settled.add(request);
        }
        return settled;
    }

    /** The requests whose timeout has passed: the store's next answer settles them, whatever it is. */
    List<AcquireRequest> due(long now) {
        if (withTimeout == 0) return List.of();
        return waiting.stream().filter(request -> request.isDue(now)).toList();
    }

    // ---- timeouts and failures

    /** Sets the timer that ends the wait, if the wait has an end and no timer yet. */
    void setTimeout(AcquireRequest request) {
        if (request.hasEnd() && request.timer == null)
            request.timer =
                    timers.at(request.end(), () -> resource.runUnderMutex(actions -> timedOut(request, actions)));
    }

    void setTimeouts() {
        waiting.forEach(this::setTimeout);
    }

    private void timedOut(AcquireRequest request, List<Runnable> actions) {
        if (!waiting.contains(request)) return;
        AcquireAttempt attempt = resource.currentAttempt();
        Throwable failure = attempt == null ? null : attempt.failure();
        if (resource.isBusy()) dismiss(request, actions, () -> request.result.complete(null));
        else if (failure != null && request.hasOwnTimeout)
            dismiss(request, actions, () -> request.result.completeExceptionally(failure));
        else {
            request.overdue = true;
            if (attempt != null) attempt.refresh(actions);
        }
    }

    /**
     * Removes a request and settles it. Before, the attempt is replaced if it does not fit the request that is first then:
     * the caller's next request must not find its own earlier one in the store's queue.
     */
    void dismiss(AcquireRequest request, List<Runnable> actions, Runnable settle) {
        remove(request);
        resource.replaceMismatchedAttempt(actions);
        actions.add(settle);
    }

    /** The name is in use: refuses the callers that waited only to learn that. */
    void refuseTries(List<Runnable> actions) {
        if (withTimeout == 0) return;
        for (AcquireRequest request : all())
            if (request.awaitsIdle) dismiss(request, actions, () -> request.result.complete(null));
    }

    /** Fails all requests; as in {@link #dismiss}, their callers are told last. */
    void failAll(Throwable failure, List<Runnable> actions) {
        List<AcquireRequest> failed = all();
        failed.forEach(this::remove);
        resource.replaceMismatchedAttempt(actions);
        for (AcquireRequest request : failed) actions.add(() -> request.result.completeExceptionally(failure));
    }

    /**
     * Fails the requests that require this durability. Their callers are notified after the store has removed what it had
     * granted to them.
     */
    void failAll(Durability durability, Throwable failure, List<Runnable> actions) {
        List<AcquireRequest> failed = waiting.stream()
                .filter(request ->
                        durability.equals(request.options.durability().orElse(null)))
                .toList();
        AcquireAttempt granted = resource.currentAttempt();
        failed.forEach(this::remove);
        resource.replaceMismatchedAttempt(actions);
        Runnable tell = () -> failed.forEach(request -> request.result.completeExceptionally(failure));
        boolean passedOn = granted == null || granted == resource.currentAttempt();
        actions.add(() -> {
            if (passedOn) tell.run();
            else granted.removed.thenRun(tell);
        });
    }

    private void remove(AcquireRequest request) {
        if (!waiting.contains(request)) return;
        if (waiting.size() > 2) waiting.remove(request);
        else waiting = others(request);
        if (request.hasEnd()) withTimeout--;
        if (request.timer != null) timers.cancel(request.timer);
    }

    /** The request that remains when this one of two is removed, or none. */
    private Set<AcquireRequest> others(AcquireRequest removed) {
        for (AcquireRequest request : waiting) if (request != removed) return Set.of(request);
        return Set.of();
    }
}
