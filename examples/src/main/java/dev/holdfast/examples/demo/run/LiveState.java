package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.common.Finding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What can be seen of a run at one moment. Times are seconds since it began.
 *
 * <p>Every figure is worked out here. The terminal and the page only show it.
 *
 * @param phase starting, running, checking; then one of passed, failed and stopped
 * @param elapsed until the workers ended, if they have
 * @param omitted says which events are left out; empty if none is
 * @param points that are new since the last state: one for each half second
 * @param lanes the accounts whose holds are drawn
 * @param holds of these that ended since the last state
 * @param open their holds that have not ended
 * @param queues the longest ones
 * @param verdict empty until the run has been checked
 */
public record LiveState(
        String phase,
        double elapsed,
        Facts facts,
        Totals totals,
        Figures figures,
        List<Worker> workers,
        List<Event> events,
        String omitted,
        List<Point> points,
        List<String> lanes,
        List<Stretch> holds,
        List<Stretch> open,
        List<Queue> queues,
        List<Counter> counters,
        Semaphore semaphore,
        List<Finding> verdict) {

    /** The lists that have only new items. */
    public static final String[] SERIES = {"points", "holds"};

    /** The groups of locks whose waits are shown. */
    static final List<String> GROUPS = List.of("all accounts", "busiest accounts", "other accounts");

    /**
     * The settings of the run.
     *
     * @param longestAccount the length of its name, for which the page leaves room
     */
    public record Facts(
            int workers,
            int threads,
            int seconds,
            long leaseMillis,
            String redis,
            String orders,
            int longestAccount,
            List<String> groups) {}

    /** How many locks were acquired at once, from a thread of the same worker, by a message from another one, or by polling. */
    public record Arrivals(long fresh, long local, long message, long poll) {

        /** How many they are in a second, if these came within so many. */
        Arrivals per(double seconds) {
            return new Arrivals(
                    Math.round(fresh / seconds),
                    Math.round(local / seconds),
                    Math.round(message / seconds),
                    Math.round(poll / seconds));
        }
    }

    /** In microseconds. */
    public record Waits(long p50, long p90, long p99, long max) {}

    /**
     * Sums since the beginning.
     *
     * @param operations the completed orders: accepted, rejected and duplicates
     */
    public record Totals(
            long holds,
            long operations,
            long accepted,
            long rejected,
            long duplicates,
            long refused,
            long losses,
            Arrivals arrivals,
            Waits waits) {}

    /**
     * Figures of the whole run, as text, because JavaScript rounds differently.
     *
     * @param rate orders per second, on average
     * @param p50 of the waits, in milliseconds
     */
    public record Figures(String rate, String p50, String p99) {}

    /** @param state starting, running, paused, killed, done, dead (not killed by the demo) or stopped (with the run) */
    public record Worker(int worker, long pid, String state, Totals totals, List<Thread> threads) {}

    /**
     * What a thread does.
     *
     * @param phase idle, waiting, holding, or expired: it has not released, but its lease is over
     * @param lock an account, or the semaphore
     * @param token a string, because a number of JavaScript has only 53 bits
     * @param seconds since it requested or acquired the lock
     */
    public record Thread(
            int thread,
            String phase,
            @Nullable String lock,
            @Nullable String token,
            double seconds) {}

    /**
     * What happened.
     *
     * @param kind one of loss, refused, kill, pause, resume, trouble, info
     * @param account whose lock it is about, if it is about one
     */
    public record Event(
            long number,
            double at,
            String kind,
            String text,
            @Nullable String account) {}

    /**
     * Half a second.
     *
     * @param operations per second
     * @param arrivals of holds that began in it, per second
     * @param waits that ended in it, for each group of locks; null if none did
     */
    public record Point(double at, double operations, Arrivals arrivals, List<@Nullable Waits> waits) {}

    /**
     * A hold, from its acquisition to its release.
     *
     * @param valid the end of the hold or of its lease: before {@code to} if the lease expired, after it if the holder died
     * @param end released, lost, died or stopped; open if it has not ended
     */
    public record Stretch(String account, int worker, int thread, double from, double valid, double to, String end) {}

    /**
     * The running threads that wait for a lock.
     *
     * @param holder null while no thread has reported the grant
     * @param waiters longest wait first
     */
    public record Queue(String account, @Nullable Holder holder, List<Caller> waiters) {}

    /** @param state of its worker. A paused or dead holder keeps a lock or permit until its lease expires */
    public record Holder(int worker, int thread, String state) {}

    /**
     * The semaphore of the payment gateway.
     *
     * @param calls completed since the beginning
     * @param expired have not released, but their leases are over
     * @param waiters of running workers, longest wait first
     */
    public record Semaphore(
            String name, int permits, long calls, List<Holder> holders, List<Holder> expired, List<Caller> waiters) {}

    /** A thread of a worker. */
    public record Caller(int worker, int thread) {}

    /**
     * What a counter says.
     *
     * @param value a string, because a number of JavaScript has only 53 bits
     * @param of what was put on sale so far, for a stock
     */
    public record Counter(
            String name, String value, @Nullable String of) {}

    /** Whether this is the last state of the run. */
    public boolean isOver() {
        return !verdict.isEmpty() || phase.equals("stopped");
    }

    /** Whether every check passed. */
    public boolean passed() {
        return phase.equals("passed");
    }
}
