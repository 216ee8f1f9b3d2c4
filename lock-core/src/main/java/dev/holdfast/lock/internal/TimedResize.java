package dev.holdfast.lock.internal;

import java.util.concurrent.CompletableFuture;

/** A semaphore whose size can be set as part of a call that has a timeout of its own, or can be cancelled. */
public interface TimedResize {

    /** As {@code resizeAsync}, but the future completes on the thread that brings the reply, so that any thread may block on it. */
    CompletableFuture<Void> resize(int size, RetryLimit limit);

    /** As {@code resizeAsync}. */
    CompletableFuture<Void> resizeAsync(int size, RetryLimit limit);
}
