package dev.holdfast.examples.check.judge;

import dev.holdfast.examples.check.history.Event;
import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.check.judge.Finding.Verdict;
import dev.holdfast.examples.common.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The mild phase: Holdfast with default options beside a plain {@code SET NX PX} lock, under the same faults. No fault
 * comes near the TTL, so none excuses an overlap or a lost lease. Only the plain lock may suffer from the empty restart at the end.
 *
 * @param omitted the faults that could not be injected
 */
public record Comparison(Score holdfast, Score plain, List<Disturbance> disturbances, List<Event> omitted) {

    /** The subject of the plain lock. */
    public static final String BASELINE = "plain";

    /** A waiter that is not served for this long, not counting pauses and outages, is starved. In microseconds. */
    private static final long STARVED = 4_000_000;

    /** With fewer holds of any lock during a wait, the whole machine was stalled. */
    private static final int HOLDS_MEANWHILE = 200;

    /** Time to reconnect after a pause or an outage, in microseconds. */
    private static final long RECOVERY = 1_000_000;

    private static final int MAX_DETAILS = 5;

    /**
     * What the users of one kind of lock saw.
     *
     * @param clients how many clients got a lock
     * @param longestWait in microseconds, including the retries after failed calls
     * @param details the first overlaps, losses and starved waiters
     * @param harmedBeforeRestart whether there was an overlap or a loss that the empty restart does not explain
     */
    public record Score(
            long holds,
            long clients,
            long overlaps,
            long lost,
            long starved,
            long longestWait,
            List<String> details,
            boolean harmedBeforeRestart) {

        boolean isClean() {
            return overlaps + lost + starved == 0;
        }
    }

    private record Wait(RecordedHold request, long from, long to) {}

    /** Judges the history of a mild phase. */
    public static Comparison of(History history) {
        List<Disturbance> disturbances = Disturbance.read(history);
        return new Comparison(
                score(history, Judge.SUBJECT, disturbances),
                score(history, BASELINE, disturbances),
                disturbances,
                history.of(What.OMITS));
    }

    /** Returns the verdict on Holdfast. It is unknown if nobody competed, or if the faults were not mild after all. */
    public Verdict verdict() {
        if (plain.harmedBeforeRestart()) {
            return Verdict.UNKNOWN;
        }
        if (!holdfast.isClean()) {
            return Verdict.BROKEN;
        }
        return holdfast.clients() > 1 ? Verdict.HELD : Verdict.UNKNOWN;
    }

    private static Score score(History history, String subject, List<Disturbance> disturbances) {
        List<RecordedHold> requests = RecordedHold.read(history.about(subject));
        List<RecordedHold> holds =
                requests.stream().filter(hold -> hold.acquired).toList();
        List<Overlap> overlaps = Overlap.among(requests);
        List<RecordedHold> lost = holds.stream().filter(RecordedHold::wasLost).toList();
        long warm = timeOf(history, What.WARM, 0);
        List<Wait> waits = waits(requests, timeOf(history, What.ENDS, history.end())).stream()
                .filter(wait -> wait.to() > warm)
                .map(wait -> new Wait(wait.request(), Math.max(warm, wait.from()), wait.to()))
                .toList();
        List<Wait> starved = waits.stream()
                .filter(wait -> undisturbed(wait, disturbances) > STARVED && othersWorked(history, wait))
                .toList();
        List<String> details = Stream.of(
                        overlaps.stream().map(each -> Text.seconds(each.from()) + ": " + each.text()),
                        lost.stream().map(each -> Text.seconds(each.answered) + ": " + each + " lost " + each.lock),
                        starved.stream().map(Comparison::describe))
                .flatMap(lines -> lines.limit(MAX_DETAILS))
                .toList();
        long restart = disturbances.stream()
                .filter(each -> each.fault() == Fault.RESTART)
                .mapToLong(Disturbance::from)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        return new Score(
                holds.size(),
                holds.stream().map(RecordedHold::client).distinct().count(),
                overlaps.size(),
                lost.size(),
                starved.size(),
                waits.stream().mapToLong(wait -> wait.to() - wait.from()).max().orElse(0),
                details,
                overlaps.stream().anyMatch(each -> each.from() <= restart)
                        || lost.stream().anyMatch(each -> each.left <= restart));
    }

    private static long timeOf(History history, What what, long otherwise) {
        return history.of(what).stream().mapToLong(Event::at).findFirst().orElse(otherwise);
    }

    private static boolean othersWorked(History history, Wait wait) {
        return history.of(What.GETS).stream()
                        .filter(each -> wait.from() < each.at() && each.at() < wait.to())
                        .count()
                >= HOLDS_MEANWHILE;
    }

    private static String describe(Wait wait) {
        return "%s: client %s waited %s for %s"
                .formatted(
                        Text.seconds(wait.from()),
                        wait.request().who,
                        Text.seconds(wait.to() - wait.from()),
                        wait.request().lock);
    }

    /** A thread whose call fails calls again, so its wait ends only when it has the lock, or with the phase. */
    private static List<Wait> waits(List<RecordedHold> requests, long end) {
        List<Wait> waits = new ArrayList<>();
        Map<String, RecordedHold> waiting = new HashMap<>();
        for (RecordedHold request : requests) {
            RecordedHold first = waiting.computeIfAbsent(request.who, who -> request);
            if (request.acquired) {
                waits.add(new Wait(first, first.asked, request.answered));
                waiting.remove(request.who);
            }
        }
        waiting.values().forEach(first -> waits.add(new Wait(first, first.asked, Math.max(first.asked, end))));
        return waits;
    }

    /** The part of a wait in which no client was paused, cut off or reconnecting. */
    private static long undisturbed(Wait wait, List<Disturbance> disturbances) {
        long free = 0;
        long since = wait.from();
        for (Disturbance each : disturbances) {
            if (each.fault() != Fault.SLOW && each.from() < wait.to()) {
                free += Math.max(0, each.from() - since);
                since = Math.max(since, each.to() + RECOVERY);
            }
        }
        return free + Math.max(0, wait.to() - since);
    }
}
