package dev.holdfast.bench.subject;

import java.util.concurrent.ThreadLocalRandom;

/** What libraries offer, each as one operation that is repeated. */
public enum Use {
    /** Acquire and release a lock. */
    LOCK,
    /** Acquire and release one of four permits, which expire. */
    SEMAPHORE,
    /** Hold one of 1 000 permits for 100 ms, as a web request does. */
    LARGE_SEMAPHORE,
    /** Acquire and release 1 to 10 of 1 000 permits, as for memory. */
    WEIGHTED_SEMAPHORE,
    READ_LOCK,
    WRITE_LOCK,
    /** Add 1 to a counter, and get the exact result. */
    COUNTER,
    /** Read a counter that exists. */
    COUNTER_READ,
    /** Add 1 to a counter later, without waiting for the result. */
    BUFFERED_COUNTER,
    /** Add 1 to a counter unless it would exceed its bounds, which never happens. */
    BOUNDED_COUNTER,
    /** Take a permit from a rate limiter whose limit is never reached. */
    RATE_LIMITER,
    IDS;

    static final int PERMITS = 4;
    static final int MANY_PERMITS = 1_000;
    static final long REQUEST_MILLIS = 100;
    static final long BOUND = 1_000_000_000_000L;
    static final int RATE_PER_SECOND = 1_000_000_000;

    static int anyWeight() {
        return 1 + ThreadLocalRandom.current().nextInt(10);
    }
}
