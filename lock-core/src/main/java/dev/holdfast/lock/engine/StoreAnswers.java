package dev.holdfast.lock.engine;

import dev.holdfast.lock.internal.AskedAt;
import org.jspecify.annotations.Nullable;

/**
 * Busy replies and failures of one {@link AcquireAttempt}.
 *
 * @param wasBusy whether the store has replied "busy"
 * @param failures in a row since then, except for requests that were never sent
 * @param failingSince when the first request of the present row of failures was sent
 * @param failure the last reply, if that was a failure
 */
record StoreAnswers(
        boolean wasBusy,
        int failures,
        @Nullable AskedAt failingSince,
        @Nullable Throwable failure) {

    static final StoreAnswers NONE = new StoreAnswers(false, 0, null, null);
    static final StoreAnswers BUSY = new StoreAnswers(true, 0, null, null);

    /** Whether the last reply was that somebody else comes first. */
    boolean isBusy() {
        return wasBusy && failures == 0;
    }

    /** @param heardOf whether the store may have received the request */
    StoreAnswers withFailure(AskedAt sent, Throwable why, boolean heardOf) {
        AskedAt since = failingSince == null ? sent : failingSince;
        return new StoreAnswers(wasBusy, heardOf ? failures + 1 : failures, since, why);
    }
}
