package dev.holdfast.lock.internal;

/** A store's inspector that remembers the sizes of semaphores from the server's replies. */
public interface KnownSizes {

    /** {@return the size last reported to callers that use the size {@code asked}; else that size} No I/O. */
    int sizeInForce(String name, int asked);
}
