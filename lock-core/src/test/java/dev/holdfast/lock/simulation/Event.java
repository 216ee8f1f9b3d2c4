package dev.holdfast.lock.simulation;

import static dev.holdfast.lock.simulation.Scenario.ELECTION;
import static dev.holdfast.lock.simulation.Scenario.LOCK;
import static dev.holdfast.lock.simulation.Scenario.PLAIN;
import static dev.holdfast.lock.simulation.Scenario.QUORUM;
import static dev.holdfast.lock.simulation.Scenario.READ_WRITE;
import static dev.holdfast.lock.simulation.Scenario.RETENTION;
import static dev.holdfast.lock.simulation.Scenario.SEMAPHORE;
import static dev.holdfast.lock.simulation.Scenario.SEVERAL;

import java.util.EnumSet;
import java.util.Set;

/** Events that have to occur in the runs of a scenario. Without them the runs would prove nothing about it. */
enum Event {
    HOLD(LOCK, PLAIN, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, QUORUM),
    HAND_OVER(LOCK, RETENTION, READ_WRITE, SEVERAL, QUORUM),
    NOTHING_GOT(LOCK, PLAIN, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, QUORUM),
    FAILURE(LOCK, PLAIN, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, ELECTION, QUORUM),
    GIVING_UP(LOCK, PLAIN, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, QUORUM),
    LOSS(LOCK, PLAIN, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, QUORUM),
    UNKNOWN_RELEASE(LOCK, PLAIN, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, QUORUM),
    QUEUED_GRANT(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, ELECTION, QUORUM),
    /** A queued client that has not asked for so long that it may be skipped. */
    SILENCE(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, ELECTION),
    /** A waiter was told that it is far back in its queue. */
    SLOW_POLL(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, ELECTION),
    /** Two callers hold one name at the same time, as permits and readers may. */
    HELD_TOGETHER(SEMAPHORE, READ_WRITE),
    PARALLEL_ATTEMPT(SEMAPHORE, READ_WRITE),
    /** Parallel attempts for requests that differ in their permits or options. */
    MIXED_ATTEMPTS(SEMAPHORE, READ_WRITE),
    MANY_PERMITS(SEMAPHORE),
    ALL_PERMITS(SEMAPHORE),
    GROWTH(SEMAPHORE),
    SHRINKING(SEMAPHORE),
    DOWNGRADE(READ_WRITE),
    UPGRADE(READ_WRITE),
    REFUSED_UPGRADE(READ_WRITE),
    FAILED_TURN(READ_WRITE),
    /** A hold that was released during its conversion. */
    RELEASED_TURN(READ_WRITE),
    ALL_AT_ONCE(SEVERAL),
    ONE_BY_ONE(SEVERAL),
    HALF_LOST(SEVERAL),
    LEADERSHIP(ELECTION),
    LOST_LEADERSHIP(ELECTION),
    RESIGNATION(ELECTION),
    TASK(ELECTION),
    FAILED_TASK(ELECTION),
    LATE_TASK(ELECTION),
    /** A holder's client was told that somebody wants what it may only retain. */
    WANTED(RETENTION),
    /** A caller that did not want to wait was told that the name is in use after all. */
    IN_USE(RETENTION),
    /** Several leases of one client, renewed by one command. */
    RENEWED_TOGETHER(SEVERAL),
    /** Several queued releases, sent by one command. */
    RELEASED_TOGETHER(SEVERAL),
    /** A grant number written back to a member that had granted a smaller one, or reserved for a retained lease. */
    WRITE_BACK(QUORUM, RETENTION),
    /** A process whose configuration names another server in place of one member. */
    OTHER_LIST(QUORUM),
    /** A member that does not vote, because it may have lost earlier votes. */
    ABSTENTION(QUORUM),
    /** A call that was not retried, because the outage had outlasted the default retry timeout. */
    FAIL_FAST(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, PLAIN),
    DURABLE_HOLD(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, PLAIN),
    MINIMUM_HOLD(LOCK, RETENTION, SEVERAL, PLAIN),
    // ---- injected faults
    REPLICAS_LATE(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, PLAIN),
    REVOCATION(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, ELECTION),
    RECONNECT,
    /** A suspension with a reconnect, which is how a process starts from a snapshot. */
    RESTORE,
    COMMAND_LOST,
    REPLY_LOST,
    REPEATED,
    ARRIVED_AFTER_RESET,
    MESSAGE_LOST(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, ELECTION, QUORUM),
    RESET,
    SLOW_LINK,
    DEAFNESS,
    /** The first command of a client that was idle during a failover. */
    WAKE_UP_AFTER_FAILOVER(LOCK, SEMAPHORE, READ_WRITE, SEVERAL, RETENTION),
    PAUSE,
    SUSPENSION,
    KILL,
    QUEUE_LOSS,
    DATA_LOSS,
    CLOCK_JUMP,
    /** The server was wrong about whether a client listens. */
    MISCOUNT(LOCK, RETENTION, SEMAPHORE, READ_WRITE, SEVERAL, ELECTION, QUORUM);

    private final Set<Scenario> families;

    /** An event that every scenario has to meet. */
    Event() {
        families = EnumSet.allOf(Scenario.class);
    }

    Event(Scenario... families) {
        this.families = EnumSet.copyOf(Set.of(families));
    }

    boolean belongsTo(Scenario scenario) {
        return families.contains(scenario);
    }
}
