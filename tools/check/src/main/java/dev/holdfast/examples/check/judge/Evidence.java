package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.SetUp;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a check has to go by.
 *
 * @param events about the locks and counters of one subject
 * @param holds the same as requests for locks
 * @param lease in microseconds
 * @param end of the run, in microseconds
 */
record Evidence(
        List<Event> events,
        List<RecordedHold> holds,
        List<Disturbance> disturbances,
        SetUp setUp,
        long lease,
        long end) {

    /** Replicas of the same machine have everything within far less time. */
    private static final long LONGEST_LAG = 1_000_000;

    private static final Set<Fault> BLOCKING = Set.of(Fault.KILL, Fault.PAUSE, Fault.PARTITION);

    /** The holds of each lock in the order of their beginning, without the requests that came to nothing. */
    Map<String, List<RecordedHold>> locks() {
        return holds.stream()
                .filter(RecordedHold::held)
                .sorted(Comparator.comparingLong(hold -> hold.from))
                .collect(Collectors.groupingBy(hold -> hold.lock));
    }

    /**
     * Why two clients may hold one lock from this moment on, by docs/reference/guarantees.md: for one lease at most after the server
     * has forgotten a lock or its clock has jumped forward.
     */
    Optional<String> exceptionAt(long moment) {
        return disturbances.stream()
                .filter(each -> each.from() - LONGEST_LAG <= moment && moment <= each.to() + lease)
                .flatMap(each -> failover(each).or(() -> jump(each)).stream())
                .findFirst();
    }

    /** The failovers, after which the last changes before them may be missing. */
    List<Disturbance> failovers() {
        return disturbances.stream().filter(each -> failover(each).isPresent()).toList();
    }

    /** Whether a replica that took over may have lacked what was acknowledged at this moment. */
    boolean mayBeForgotten(long moment) {
        return failovers().stream().anyMatch(each -> each.from() - LONGEST_LAG <= moment && moment <= each.to());
    }

    boolean wasSetBackBefore(long moment) {
        return disturbances.stream()
                .anyMatch(each -> each.fault() == Fault.CLOCK && each.number() < 0 && each.from() < moment);
    }

    /** When the client of this hold last went on after a stop, before this moment. */
    long stoppedUntil(RecordedHold hold, long moment) {
        return disturbances.stream()
                .filter(each -> each.fault() == Fault.PAUSE
                        && Long.toString(each.number()).equals(hold.client())
                        && each.from() <= moment)
                .mapToLong(each -> Math.min(each.to(), moment))
                .max()
                .orElse(0);
    }

    /**
     * Until when the lock of this hold stayed taken. A client that is killed, paused or cut off can neither renew nor release, so
     * it keeps the lock until its lease expires. The history has no renewals: that is a lease after its last sign of life at the
     * latest, and before the next hold.
     *
     * @param lock the holds of one lock, in the order of their beginning
     */
    long takenUntil(List<RecordedHold> lock, int index) {
        RecordedHold hold = lock.get(index);
        boolean hit = disturbances.stream()
                .anyMatch(each -> BLOCKING.contains(each.fault())
                        && Long.toString(each.number()).equals(hold.client())
                        && each.from() <= hold.left
                        && each.to() >= hold.from);
        if (!hit) return hold.to;
        long next = index + 1 < lock.size() ? lock.get(index + 1).from : end;
        return Math.max(hold.to, Math.min(hold.to + lease, Math.min(hold.left, next)));
    }

    private Optional<String> failover(Disturbance each) {
        boolean replicated = setUp == SetUp.SENTINEL || setUp == SetUp.CLUSTER;
        return replicated && (each.fault() == Fault.CRASH || each.fault() == Fault.FREEZE)
                ? Optional.of("a failover to a lagging replica")
                : Optional.empty();
    }

    private static Optional<String> jump(Disturbance each) {
        return each.fault() == Fault.CLOCK && each.number() > 0
                ? Optional.of("a forward jump of the Redis clock")
                : Optional.empty();
    }
}
