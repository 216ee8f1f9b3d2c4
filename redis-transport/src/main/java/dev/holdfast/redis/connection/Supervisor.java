package dev.holdfast.redis.connection;

import java.time.Duration;

/**
 * What a connection needs to know of its user, so that a holder finds an address that has moved within the grace period. An attempt to
 * connect stays bound to a vanished host until its timeout, so a holder starts further attempts beside it. No method blocks.
 */
public interface Supervisor {

    /** The time between a holder's overlapping attempts, in nanoseconds. */
    long OVERLAP = Duration.ofMillis(1500).toNanos();

    /** The user of a connection that no lease depends on. */
    Supervisor NONE = () -> false;

    /** Whether the client holds a lease. */
    boolean holdsLease();

    /** The connection has broken, or a reconnect has failed. */
    default void broken() {}
}
