package dev.holdfast.scenarios;

/** What happens to the servers, the network or the application. {@link Deployment} makes it happen. */
enum Event {
    STALL("Redis stalls for 6 s"),
    SHORT_RESTART("Redis restarts in 0.5 s, with its data"),
    RESTART("Redis restarts in 20 s, with its data"),
    LONG_OUTAGE("Redis is down for 35 s, under a thread pool"),
    SLOW_LINK("the round trip rises to 2.5 s"),
    RESETS("connections are closed every second"),
    SILENT_DROP("connections are dropped silently"),
    MOVED_ENDPOINT("the endpoint moves to a promoted replica"),
    SENTINEL_FAILOVER("Sentinel: a planned failover"),
    SENTINEL_KILL("Sentinel: the primary is killed"),
    SENTINEL_HANG("Sentinel: the primary hangs"),
    CLUSTER_KILL("Cluster: a primary is killed"),
    CLUSTER_HANG("Cluster: a primary hangs"),
    PASSWORD_CHANGE("the password changes"),
    MAXCLIENTS("`maxclients` is reached"),
    GC_PAUSE("the client pauses for 10 s"),
    CLOCK_STEP("the client's wall clock steps by 60 s"),
    SHUTDOWN("the client is closed during work");

    final String description;

    Event(String description) {
        this.description = description;
    }

    /** Whether a new call of Redisson fails too. It waits 3 s for a reply, and 4 to 6 s for a connection. */
    boolean outlastsRetries() {
        return this == STALL || this == RESTART || this == SILENT_DROP || this == CLUSTER_KILL;
    }

    /** Whether a command may be executed without a timely reply. */
    boolean losesReplies() {
        return switch (this) {
            case STALL, SHORT_RESTART, RESTART, RESETS, SILENT_DROP -> true;
            default -> losesWrites();
        };
    }

    /** Whether a replica is promoted, which may lack the latest writes. */
    boolean losesWrites() {
        return switch (this) {
            case MOVED_ENDPOINT, SENTINEL_FAILOVER, SENTINEL_KILL, SENTINEL_HANG, CLUSTER_KILL, CLUSTER_HANG -> true;
            default -> false;
        };
    }
}
