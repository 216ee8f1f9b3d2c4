package dev.holdfast.spring.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.holdfast.counter.idempotency.IdempotencyGuard;
import dev.holdfast.counter.idempotency.StillRunningException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.Futures;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one request with a key, for both web stacks. What happens to the key follows from the handler's
 * invocation alone, never from the HTTP status.
 *
 * <pre>
 *  begin ─┬─> CLAIMED ──enter──> BEGUN ──end──> STORED     the response, whatever it is
 *         │    │   ^────threw─────┘
 *         │    └──end──> RELEASED                          the next request runs the method
 *         └─> REFUSED ──enter──> INTERCEPTED               a replay or a problem replaces the response
 * </pre>
 *
 * <p>The key is claimed before the invocation, because a synchronous method in WebFlux cannot wait for Redis. But a replay is
 * sent only to a caller who gets as far as {@link #enter}, past interceptors and method security.
 *
 * <p>Each request claims two keys. The <b>scoped key</b> decides. The <b>legacy key</b> is the one that older versions use,
 * without application and scope: their entries there are replayed, and they find a copy of ours. So a retry may cross a
 * rolling deployment in both directions. A copy without its scoped entry belongs to another application or scope.
 */
final class Attempt {

    private static final System.Logger LOG = System.getLogger("dev.holdfast.spring");

    private enum State {
        CLAIMED,
        BEGUN,
        STORED,
        RELEASED,
        REFUSED,
        INTERCEPTED
    }

    private final AtomicReference<State> state;
    private final Optional<StoredResponse> refusal;
    private final List<Claim> claims;

    private Attempt(@Nullable StoredResponse refusal, List<Claim> claims) {
        this.state = new AtomicReference<>(refusal == null ? State.CLAIMED : State.REFUSED);
        this.refusal = Optional.ofNullable(refusal);
        this.claims = claims;
    }

    static Attempt refused(Problem problem) {
        return new Attempt(problem.response(), List.of());
    }

    /** Claims the keys, or finds out why not. The caller must {@link #end} the attempt. */
    static CompletableFuture<Attempt> begin(
            IdempotencyGuard<String> guard, String key, String legacyKey, Fingerprint fingerprint) {
        Claim scoped = new Claim(guard, key, fingerprint.value(), false);
        CompletableFuture<Attempt> decided = scoped.acquired
                .thenCompose(acquired -> acquired
                        ? withLegacy(scoped, new Claim(guard, legacyKey, fingerprint.legacy(), true))
                        : completedFuture(new Attempt(scoped.replay(), List.of())))
                .exceptionally(Attempt::notClaimed);
        return decided.handle((attempt, failure) -> failure == null && !attempt.isRefused())
                .thenCompose(claimed -> claimed ? completedFuture(true) : scoped.release())
                .thenCompose(done -> decided);
    }

    private static CompletableFuture<Attempt> withLegacy(Claim scoped, Claim legacy) {
        return legacy.acquired.thenApply(acquired -> {
            if (acquired) return new Attempt(null, List.of(scoped, legacy));
            String entry = legacy.entry.join();
            if (entry != null && StoredResponse.isLegacyCopy(entry)) return new Attempt(null, List.of(scoped));
            return new Attempt(legacy.replay(), List.of());
        });
    }

    private static Attempt notClaimed(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof StillRunningException) return refused(Problem.RUNNING);
        if (!(cause instanceof HoldfastException))
            throw new IllegalStateException("cannot claim an Idempotency-Key", cause);
        LOG.log(Level.WARNING, "A request was refused because its Idempotency-Key could not be claimed", cause);
        return refused(Problem.UNAVAILABLE);
    }

    boolean isRefused() {
        return refusal.isPresent();
    }

    /** Whether {@link #end} replaces the response. */
    boolean isIntercepted() {
        return state.get() == State.INTERCEPTED;
    }

    /** The method is about to run, or to run again for a retry advice. Returns whether it may. */
    boolean enter() {
        return state.updateAndGet(now -> switch (now) {
                    case CLAIMED -> State.BEGUN;
                    case REFUSED -> State.INTERCEPTED;
                    default -> now;
                })
                == State.BEGUN;
    }

    /** The method threw, or its asynchronous result failed. */
    void threw() {
        state.compareAndSet(State.BEGUN, State.CLAIMED);
    }

    /**
     * Stores the response or releases the key; only the first call does. Never fails.
     *
     * @return what to send in place of this response, if anything
     */
    CompletableFuture<Optional<StoredResponse>> end(StoredResponse response) {
        State before = state.getAndUpdate(now -> switch (now) {
            case CLAIMED -> State.RELEASED;
            case BEGUN -> State.STORED;
            default -> now;
        });
        return switch (before) {
            case BEGUN -> store(response);
            case CLAIMED ->
                CompletableFuture.allOf(claims.stream().map(Claim::release).toArray(CompletableFuture<?>[]::new))
                        .thenApply(released -> Optional.empty());
            case INTERCEPTED -> completedFuture(refusal);
            default -> completedFuture(Optional.empty());
        };
    }

    private CompletableFuture<Optional<StoredResponse>> store(StoredResponse response) {
        return claims.stream()
                .map(claim -> claim.store(response))
                .reduce((scoped, legacy) -> scoped.thenCombine(legacy, (first, second) -> first.or(() -> second)))
                .orElseThrow();
    }

    /** What is stored in place of a response that is too large. */
    static StoredResponse tooLarge() {
        LOG.log(
                Level.WARNING,
                "The response to a request with an Idempotency-Key is too large to store: a retry gets 409");
        return Problem.NO_RESPONSE.response();
    }

    /** One key in Redis. The guard renews the claim until {@link #outcome} completes. */
    private static final class Claim {

        private final String fingerprint;
        private final boolean legacy;

        /** False if the key has an entry already. */
        private final CompletableFuture<Boolean> acquired = new CompletableFuture<>();

        private final CompletableFuture<String> outcome = new CompletableFuture<>();

        /** What the key holds in the end. Older versions store null if they have no response. */
        private final CompletableFuture<@Nullable String> entry;

        Claim(IdempotencyGuard<String> guard, String key, String fingerprint, boolean legacy) {
            this.fingerprint = fingerprint;
            this.legacy = legacy;
            entry = Futures.ask(() -> guard.onceAsync(key, () -> {
                        acquired.complete(true);
                        return outcome;
                    }))
                    .<@Nullable String>thenApply(text -> text);
            Futures.forward(entry.thenApply(text -> false), acquired);
        }

        StoredResponse replay() {
            String text = entry.join();
            if (text == null) return Problem.NO_RESPONSE.response();
            if (!StoredResponse.fingerprint(text).equals(fingerprint)) return Problem.OTHER_REQUEST.response();
            return (legacy ? StoredResponse.decodeLegacy(text) : StoredResponse.decode(text)).replayed();
        }

        CompletableFuture<Boolean> release() {
            outcome.completeExceptionally(new CancellationException("the method did not run, or threw"));
            return entry.handle((text, failure) -> true);
        }

        /** Completes with another instance's response if that was stored first, as after a long pause of this one. */
        CompletableFuture<Optional<StoredResponse>> store(StoredResponse response) {
            String whole = encode(response);
            boolean fits = whole.getBytes(UTF_8).length <= IdempotencyGuard.MAX_BYTES;
            String own = fits ? whole : encode(legacy ? Problem.NO_RESPONSE.response() : tooLarge());
            outcome.complete(own);
            return entry.thenApply(text ->
                            legacy || own.equals(text) ? Optional.<StoredResponse>empty() : Optional.of(replay()))
                    .exceptionally(failure -> {
                        LOG.log(
                                Level.WARNING,
                                "The response to a request with an Idempotency-Key was not stored: a retry may run it again",
                                Futures.cause(failure));
                        return Optional.empty();
                    });
        }

        private String encode(StoredResponse response) {
            return legacy ? response.encodeLegacyCopy(fingerprint) : response.encode(fingerprint);
        }
    }
}
