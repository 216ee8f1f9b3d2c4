package dev.holdfast.bench.subject;

import java.time.Duration;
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
    IDS,
    /** Take an id without a block, so that ids rise across all clients. */
    STRICT_IDS,
    /** As {@link #COUNTER}. Holdfast's increment counts once even if its reply is lost. */
    EXACTLY_ONCE_COUNTER,
    /** Hold 1 to 10 of 1 000 permits for 20 ms, once a replica has them. */
    DURABLE_SEMAPHORE,
    /** Acquire and release a lock, which a replica must have. */
    DURABLE_LOCK,
    /** As {@link #DURABLE_LOCK}, for a read lock. */
    DURABLE_READ_LOCK,
    /** Add 1 to a counter, and wait until a replica has that. */
    DURABLE_COUNTER,
    /** As {@link #DURABLE_COUNTER}, for any of an increment, a conditional update and a new TTL. */
    DURABLE_COUNTER_MIX,
    /** Reserve a unit of stock and commit it. A replica must have both changes. */
    DURABLE_RESERVATION;

    static final long DURABLE_HOLD_MILLIS = 20;
    static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(2);
    static final int PERMITS = 4;
    static final int MANY_PERMITS = 1_000;
    static final long REQUEST_MILLIS = 100;
    static final long BOUND = 1_000_000_000_000L;
    static final int RATE_PER_SECOND = 1_000_000_000;

    static Action anyOf(Action... actions) {
        return () -> actions[ThreadLocalRandom.current().nextInt(actions.length)].run();
    }

    static int anyWeight() {
        return 1 + ThreadLocalRandom.current().nextInt(10);
    }
}
