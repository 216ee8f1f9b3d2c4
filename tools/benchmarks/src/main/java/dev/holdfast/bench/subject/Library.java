package dev.holdfast.bench.subject;

import java.io.Closeable;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * One connected client of a library, as an application would have one for each process: shared by all threads, with the
 * defaults of the library.
 */
public interface Library extends Closeable {

    /** The lease time for all libraries. */
    long LEASE_MILLIS = 30_000;

    /** Opens what has this name, for one operation on it. A {@link Use#LOCK} is a {@link Gate}. */
    default Action open(Use use, String name) {
        throw new UnsupportedOperationException("this library has no " + use);
    }

    /** A lock that all clients share. */
    default Gate lock(String name) {
        return (Gate) open(Use.LOCK, name);
    }

    /** Adds 1 to a counter without waiting for the result. */
    default Supplier<CompletionStage<Long>> asyncCounter(String name) {
        throw new UnsupportedOperationException("this library has no asynchronous counter");
    }

    /** Increments, sets, compares and sets, expires and reads one counter, each without waiting for the result. */
    default List<Supplier<CompletionStage<?>>> asyncCounterCalls(String name) {
        throw new UnsupportedOperationException("this library has no asynchronous counter");
    }

    /** As {@link Use#RATE_LIMITER}, without waiting for the result. */
    default Supplier<CompletionStage<?>> asyncLimiter(String name) {
        throw new UnsupportedOperationException("this library has no asynchronous rate limiter");
    }

    /** Disconnects. Held locks may be left to expire. */
    @Override
    void close();
}
