package dev.holdfast.lock.simulation;

import dev.holdfast.lock.spi.Mode;

/** What the callers of one run use. The seed alone decides. */
enum Scenario {
    LOCK,
    SEMAPHORE,
    READ_WRITE,

    /** Multi-locks, and single locks of the same names. */
    SEVERAL,

    /** Candidates of leader elections. */
    ELECTION,

    /** Locks that a majority of several servers keeps. */
    QUORUM,

    /** Locks that their clients retain between two callers. */
    RETENTION,

    /** Plain {@code SET NX PX} locks. */
    PLAIN;

    static Scenario of(long seed) {
        return switch (Math.floorMod(seed, 8)) {
            case 1 -> SEMAPHORE;
            case 2 -> READ_WRITE;
            case 3 -> QUORUM;
            case 4 -> SEVERAL;
            case 5 -> ELECTION;
            case 6 -> RETENTION;
            case 7 -> PLAIN;
            default -> LOCK;
        };
    }

    /** Number of names that a run uses. */
    int names(FaultProfile faults) {
        return this == SEVERAL ? faults.names() + 1 : faults.names();
    }

    /** The mode of a holder that excludes everybody else. */
    Mode alone(int size) {
        return switch (this) {
            case LOCK, SEVERAL, ELECTION, QUORUM, RETENTION, PLAIN -> Mode.LOCK;
            case SEMAPHORE -> Mode.permits(size, size);
            case READ_WRITE -> Mode.WRITE;
        };
    }
}
