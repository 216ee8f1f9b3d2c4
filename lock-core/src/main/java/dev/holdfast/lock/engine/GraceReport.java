package dev.holdfast.lock.engine;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Durations;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.internal.grace.GracePolicy;
import dev.holdfast.lock.internal.grace.ReclaimingStore.Outcome;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Counts what becomes of a client's leases after a change of server, and reports that one period later. Thread-safe. */
final class GraceReport {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.lock");

    private final GracePolicy policy;
    private final TimeSource time;
    private final TimerQueue timers;
    private final ClientEvents events;
    private final TimerQueue.Timer timer = new TimerQueue.Timer(this::flush);
    private final ReentrantLock mutex = new Mutex();

    /** Null while no report is due. */
    private @Nullable Map<Outcome, Integer> counts;

    GraceReport(GracePolicy policy, TimeSource time, TimerQueue timers, ClientEvents events) {
        this.policy = policy;
        this.time = time;
        this.timers = timers;
        this.events = events;
    }

    void serverChanged() {
        flush();
        mutex.lock();
        try {
            if (counts == null) begin();
        } finally {
            mutex.unlock();
        }
    }

    /** A reclaim that comes after the report gets another one, since Redis has lost writes. A late loss has its own log line. */
    void count(Outcome outcome) {
        mutex.lock();
        try {
            if (counts == null && (outcome == Outcome.RECLAIMED || outcome == Outcome.REPLACED)) begin();
            if (counts != null) counts.merge(outcome, 1, Integer::sum);
        } finally {
            mutex.unlock();
        }
    }

    private void begin() {
        counts = new EnumMap<>(Outcome.class);
        timers.set(timer, time.nanos() + policy.period().toNanos(), 0);
    }

    /** Reports now, if a report is due. */
    void flush() {
        Map<Outcome, Integer> ended;
        mutex.lock();
        try {
            timers.cancel(timer);
            ended = counts;
            counts = null;
        } finally {
            mutex.unlock();
        }
        if (ended != null) report(ended);
    }

    private void report(Map<Outcome, Integer> ended) {
        int replaced = ended.getOrDefault(Outcome.REPLACED, 0);
        int reclaimed = ended.getOrDefault(Outcome.RECLAIMED, 0) + replaced;
        int lost = ended.getOrDefault(Outcome.LOST, 0);
        String period = Durations.text(policy.period());
        if (!policy.warnsOfEveryChange() && reclaimed + lost == 0) {
            LOG.log(
                    Level.INFO,
                    "Redis has failed over, and no lease of this client was missing. Acquisitions paused for " + period
                            + ".");
            return;
        }
        LOG.log(
                Level.WARNING,
                (policy.coversRestarts() ? "Redis has restarted or failed over" : "Redis has failed over")
                        + ", and may have lost data. Leases of this client in the grace period of " + period + ": "
                        + reclaimed + " reclaimed, " + lost + " lost, " + replaced + " replaced an older holder.");
        events.reportLater(listener -> listener.gracePeriodEnded(reclaimed, lost, replaced));
    }
}
