package dev.holdfast.scenarios;

/** What happens to the servers, the network or the application. A {@link Testbed} makes it happen. */
enum Event {
    STALL("Redis stalls for 6 s"),
    SHORT_RESTART("Redis restarts in 0.5 s, with its data"),
    RESTART("Redis restarts in 20 s, with its data"),
    EMPTY_RESTART("Redis restarts in 0.5 s, empty"),
    LONG_OUTAGE("Redis is down for 35 s, under a thread pool"),
    SLOW_LINK("the round trip rises to 2.5 s"),
    RESETS("connections are closed every second"),
    SILENT_DROP("connections are dropped silently"),
    MOVED_ENDPOINT("the endpoint moves to a promoted replica"),
    RESET_AND_MOVE("the same, just after a reconnect"),
    HANG_AND_MOVE("the same, after the primary has hung for 8 s"),
    SPLIT_BRAIN("split brain: the old primary keeps some clients for 15 s"),
    SENTINEL_PAUSE("`CLIENT PAUSE 5000 WRITE`, then `SENTINEL FAILOVER`"),
    SENTINEL_FAILOVER("`SENTINEL FAILOVER` alone"),
    SENTINEL_KILL("Sentinel: the primary is killed"),
    SENTINEL_LAG("the same, 6 s after replication was cut"),
    SENTINEL_HANG("Sentinel: the primary hangs"),
    CLUSTER_KILL("Cluster: a primary is killed"),
    CLUSTER_HANG("Cluster: a primary hangs"),
    PASSWORD_CHANGE("the password changes"),
    MAXCLIENTS("`maxclients` is reached"),
    GC_PAUSE("the client pauses for 10 s"),
    CLOCK_STEP("the client's wall clock steps by 60 s"),
    SHUTDOWN("the client is closed during work"),
    CUT("the client is cut off for 15 s, with calls in flight"),
    MOVED_ADDRESS("the primary's host vanishes, and 5 s later its address moves to a replica"),
    SENTINEL_VANISH("Sentinel: the primary's host vanishes"),
    FIREWALL("a firewall forgets the open connections"),
    PACKET_LOSS("10 % of the packets are lost each way, for 30 s");

    final String description;

    Event(String description) {
        this.description = description;
    }

    /** Whether packets are dropped between network namespaces. The other events run on loopback. */
    boolean isOnRealNetwork() {
        return switch (this) {
            case CUT, MOVED_ADDRESS, SENTINEL_VANISH, FIREWALL, PACKET_LOSS -> true;
            default -> false;
        };
    }

    /** Whether Redis may be unavailable for the default retry timeout of 10 s. A failover is, if its first election fails. */
    boolean mayOutlastRetries() {
        return switch (this) {
            case RESTART, LONG_OUTAGE, HANG_AND_MOVE, CUT, MOVED_ADDRESS, PACKET_LOSS -> true;
            default -> electsPrimary();
        };
    }

    /** Whether the primary is killed, hangs or vanishes, and Sentinel or the cluster replaces it. */
    boolean electsPrimary() {
        return switch (this) {
            case SENTINEL_KILL, SENTINEL_LAG, SENTINEL_HANG, SENTINEL_VANISH, CLUSTER_KILL, CLUSTER_HANG -> true;
            default -> false;
        };
    }

    /** Whether a command may be executed without a timely reply. */
    boolean losesReplies() {
        return switch (this) {
            case STALL, SHORT_RESTART, RESTART, EMPTY_RESTART, RESETS, SILENT_DROP, CUT, FIREWALL, PACKET_LOSS -> true;
            default -> replicas() > 0;
        };
    }

    /** Whether another server process takes over before the leases expire. */
    boolean changesServer() {
        return replicas() > 0 || this == SHORT_RESTART || this == RESTART || this == EMPTY_RESTART;
    }

    /** Whether the new server may lack acknowledged writes. */
    boolean losesWrites() {
        return this == EMPTY_RESTART || (replicas() > 0 && this != SENTINEL_PAUSE);
    }

    /** How many replicas the primary has. The event promotes one of them. */
    int replicas() {
        return switch (this) {
            case SENTINEL_PAUSE, SENTINEL_FAILOVER, SENTINEL_KILL, SENTINEL_LAG, SENTINEL_HANG, SENTINEL_VANISH -> 2;
            case MOVED_ENDPOINT,
                    RESET_AND_MOVE,
                    HANG_AND_MOVE,
                    SPLIT_BRAIN,
                    CLUSTER_KILL,
                    CLUSTER_HANG,
                    MOVED_ADDRESS -> 1;
            default -> 0;
        };
    }
}
