package dev.holdfast.lock.exploration;

import java.time.Duration;
import java.util.List;

/** What can go wrong, once, at one point of a run. */
enum Fault {
    NONE(""),

    // ---- a command, an answer or a message on its way
    LOST("is lost"),
    OVERTAKEN("is overtaken by others"),
    CLAIM_LATE("takes until a claim is over"),
    LEASE_LATE("takes until a lease is over"),
    TWICE("arrives again when a claim is over"),

    // ---- the server, before it executes a command
    DISCONNECTS("closes all connections, and all connect anew"),
    FORGETS("forgets everything"),
    FAILS_OVER("forgets everything in a failover, and all connect anew"),
    CLOCK_FORWARD("has its clock set forward by more than a lease"),
    CLOCK_BACK("has its clock set back by more than a lease"),

    /** It does not see a subscriber who listens, or still counts one who has gone. */
    MISCOUNTS("counts the wrong number of subscribers"),

    // ---- a process, before it handles what arrives
    PAUSED("is paused until a claim is over"),
    PAUSED_LONG("is paused until a lease is over"),
    SUSPENDED("is suspended, clock and all, until a lease is over"),
    CRASHES("crashes");

    static final List<Fault> OF_A_COMMAND = List.of(LOST, OVERTAKEN, CLAIM_LATE, LEASE_LATE);

    /** After a second the client no longer waits for an answer, so a later one is as good as lost. */
    static final List<Fault> OF_AN_ANSWER = List.of(LOST, OVERTAKEN);

    static final List<Fault> OF_A_MESSAGE = List.of(LOST, OVERTAKEN, CLAIM_LATE, LEASE_LATE, TWICE);
    static final List<Fault> OF_THE_SERVER = List.of(DISCONNECTS, FORGETS, FAILS_OVER, CLOCK_FORWARD, CLOCK_BACK);
    static final List<Fault> OF_ITS_COUNT = List.of(MISCOUNTS);
    static final List<Fault> OF_A_PROCESS = List.of(PAUSED, PAUSED_LONG, SUSPENDED, CRASHES);

    private static final Duration MORE_THAN_A_CLAIM = Duration.ofMillis(300);
    private static final Duration MORE_THAN_A_LEASE = Setting.LEASE.plusSeconds(2);

    final String text;

    Fault(String text) {
        this.text = text;
    }

    /** By how much something is late, or how long something stands still. */
    Duration lasts() {
        return switch (this) {
            case OVERTAKEN -> Duration.ofMillis(20);
            case CLAIM_LATE, TWICE, PAUSED -> MORE_THAN_A_CLAIM;
            case LEASE_LATE, PAUSED_LONG, SUSPENDED, CLOCK_FORWARD, CLOCK_BACK -> MORE_THAN_A_LEASE;
            default -> Duration.ZERO;
        };
    }

    /** Whether a plain {@code SET NX PX} lock with a watchdog can lose its lease by this fault. */
    boolean breaksAPlainLock() {
        return switch (this) {
            case LEASE_LATE, PAUSED_LONG, SUSPENDED, CRASHES, FORGETS, FAILS_OVER, CLOCK_FORWARD -> true;
            default -> false;
        };
    }
}
