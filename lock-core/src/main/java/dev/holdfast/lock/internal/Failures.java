package dev.holdfast.lock.internal;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.OutcomeUnknownException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What the failure of a request means, and what a caller that blocks gets. */
public final class Failures {

    /** Why a call {@linkplain Retries#failsFast fails fast}. */
    public static final String NOT_RETRIED =
            "not retried, because calls have been failing for over " + Durations.text(Retries.DEFAULT_PATIENCE);

    private Failures() {}

    /** The failure of a request that certainly had no effect, and why it is no longer retried. */
    public static BackendUnavailableException notDone(String what, String why, Throwable cause) {
        return BackendUnavailableException.transientFailure(what + ": " + why + ": " + cause.getMessage(), cause);
    }

    /** The failure of a closed counter store or transport. Unlike other permanent failures, it never ends. */
    public static BackendUnavailableException closed(String message) {
        BackendUnavailableException failure = BackendUnavailableException.permanentFailure(message, null);
        FailureAccess.get().markClosed(failure);
        return failure;
    }

    /** Whether {@link #closed} has created this failure. */
    public static boolean isClosed(Throwable cause) {
        return cause instanceof HoldfastException failure && FailureAccess.get().isClosed(failure);
    }

    /** Whether the store did not do a request, or did not say so. All other failures are about the request itself. */
    public static boolean isOutage(Throwable cause) {
        return cause instanceof BackendUnavailableException || cause instanceof OutcomeUnknownException;
    }

    /** Whether the same request may succeed a moment later. */
    public static boolean isTransient(Throwable cause) {
        return cause instanceof BackendUnavailableException refusal
                ? refusal.isTransient()
                : cause instanceof OutcomeUnknownException;
    }

    /** The failure of a request that may have had an effect. */
    public static OutcomeUnknownException outcomeUnknown(String what, String reason, @Nullable Throwable cause) {
        return new OutcomeUnknownException(what + ": outcome unknown: " + reason, cause);
    }

    /**
     * The failure of an operation whose earlier step has taken effect: it must not say "certainly not executed".
     *
     * @param done describes the earlier step
     */
    public static Throwable after(String done, Throwable failure) {
        return after(done, "a later request failed", failure);
    }

    /** As {@link #after(String, Throwable)}, with a description of the step that failed. */
    public static Throwable after(String done, String failed, Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return cause instanceof BackendUnavailableException
                ? new OutcomeUnknownException(done + ", but " + failed + ": " + cause.getMessage(), cause)
                : cause;
    }

    /** The failure of a request that certainly had no effect, after a client's patience. */
    public static BackendUnavailableException notDoneWithin(
            Duration patience, String what, String reason, @Nullable Throwable cause) {
        return BackendUnavailableException.transientFailure(
                what + ": not done within " + Durations.text(patience) + ": " + reason, cause);
    }

    /**
     * The exception that a blocking method throws for the failure of its stage. Several callers may share that failure, so
     * each gets a copy with the stack trace of its own thread. Unexpected exceptions are thrown as they are.
     */
    public static RuntimeException thrown(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof HoldfastException known) return known.copyForCaller();
        // As of a closed client; not one of its subclasses, such as that of a cancelled future.
        if (cause.getClass() == IllegalStateException.class)
            return new IllegalStateException(cause.getMessage(), cause);
        if (cause instanceof RuntimeException unexpected) return unexpected;
        return new IllegalStateException(cause.getMessage(), cause);
    }
}
