package dev.holdfast.lock.internal;

import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Sends the requests of a client's callers to its store, and repeats them while the store fails, until the client's
 * patience is over.
 *
 * <p>What a failure means for the next attempt:
 *
 * <ul>
 *   <li>certainly not done, and it may pass: the request is sent again after a pause;
 *   <li>certainly not done for good, as without permission: the caller gets that failure;
 *   <li>perhaps done: the request is sent again only if it is repeatable. From then on the outcome is unknown until the
 *       store has answered, whatever later attempts fail with.
 * </ul>
 */
public final class Retries {

    /** The default retry timeout. Redisson's defaults give up after 4 to 8 s. */
    public static final Duration DEFAULT_PATIENCE = Duration.ofSeconds(10);

    /** The pauses between attempts. */
    public static final Backoff PAUSES = new Backoff(Duration.ofMillis(5), Duration.ofMillis(320));

    private final TimeSource time;
    private final Duration patience;
    private final TimerQueue timers;

    public Retries(TimeSource time, Duration patience) {
        this.time = time;
        this.patience = patience;
        this.timers = new TimerQueue(time);
    }

    /**
     * Sends a request.
     *
     * @param what names the feature and its name in messages, as {@code counter "views"}
     * @param repeatable whether the request has the same effect when it is executed twice
     * @param request called for each attempt
     */
    public <T> CompletableFuture<T> send(String what, boolean repeatable, Supplier<CompletionStage<T>> request) {
        Attempts<T> attempts = new Attempts<>(what, repeatable, request);
        attempts.send();
        return attempts.result;
    }

    /** One request, attempt by attempt. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the failure
    private final class Attempts<T> {

        private final String what;
        private final boolean repeatable;
        private final Supplier<CompletionStage<T>> request;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final long startedAt = time.nanos();
        private int failures;
        private boolean unknown;

        private Attempts(String what, boolean repeatable, Supplier<CompletionStage<T>> request) {
            this.what = what;
            this.repeatable = repeatable;
            this.request = request;
        }

        private void send() {
            Futures.ask(request).whenComplete((answer, failure) -> {
                if (failure == null) result.complete(answer);
                else timers.insistOn(() -> failed(Futures.cause(failure)));
            });
        }

        private void failed(Throwable cause) {
            unknown |= cause instanceof OutcomeUnknownException;
            // Once the outcome is unknown, a refusal does not settle it.
            boolean mayPass = Failures.isTransient(cause) || (unknown && Failures.isOutage(cause));
            if (!mayPass) result.completeExceptionally(cause);
            else if ((unknown && !repeatable) || time.nanos() - startedAt >= patience.toNanos())
                result.completeExceptionally(outOfPatience(cause));
            else timers.at(time.nanos() + PAUSES.nanos(failures++), this::send);
        }

        private HoldfastException outOfPatience(Throwable cause) {
            String reason = String.valueOf(cause.getMessage());
            return unknown
                    ? Failures.outcomeUnknown(what, reason, cause)
                    : Failures.notDoneWithin(patience, what, reason, cause);
        }
    }
}
