package dev.holdfast.lock.internal;

import dev.holdfast.lock.LockLease;
import java.util.concurrent.CompletionStage;

/** A lock for callers that have waited in a queue of their own. */
public interface BacklogLock {

    /** As {@code acquireAsync}, but {@linkplain Retries#failsFast fails fast} only if a call that began that long ago would. */
    CompletionStage<LockLease> acquireAfter(long waitedNanos);
}
