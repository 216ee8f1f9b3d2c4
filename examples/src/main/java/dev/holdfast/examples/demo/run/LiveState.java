package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.common.Finding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What can be seen of a run at one moment. Times are seconds since it began.
 *
 * @param phase starting, running, checking, passed or failed
 * @param points that are new since the last state: one for each half second
 * @param lanes the accounts whose holds are drawn
 * @param holds of these that ended since the last state
 * @param verdict empty until the run has been checked
 */
public record LiveState(
        String phase,
        double elapsed,
        Facts facts,
        Totals totals,
        List<Worker> workers,
        List<Event> events,
        List<Point> points,
        List<String> lanes,
        List<Stretch> holds,
        List<Counter> counters,
        Semaphore semaphore,
        List<Finding> verdict) {

    /** The lists that have only new items. */
    public static final String[] SERIES = {"points", "holds"};

    /** The groups of locks whose waits are shown. */
    static final List<String> GROUPS = List.of("all accounts", "busiest accounts", "other accounts");

    /** The settings of the run. */
    public record Facts(
            int workers,
            int threads,
            int seconds,
            long leaseMillis,
            String redis,
            String orders,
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

    /** Sums since the beginning. */
    public record Totals(
            long holds,
            long accepted,
            long rejected,
            long duplicates,
            long refused,
            long losses,
            Arrivals arrivals,
            Waits waits) {

        /** The number of completed orders. */
        public long operations() {
            return accepted + rejected + duplicates;
        }
    }

    /** @param state starting, running, paused, killed or done */
    public record Worker(int worker, long pid, String state, Totals totals, List<Thread> threads) {}

    /**
     * What a thread does.
     *
     * @param phase idle, waiting or holding
     * @param token a string, because a number of JavaScript has only 53 bits
     * @param until when the lease ends, unless it is renewed
     */
    public record Thread(
            int thread,
            String phase,
            @Nullable String account,
            @Nullable String token,
            double since,
            double until) {}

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
     * @param end released, lost or died
     * @param stale when its lease expired, if that was during an injected pause
     */
    public record Stretch(
            String account,
            int worker,
            int thread,
            double from,
            double to,
            String end,
            @Nullable Double stale) {}

    /**
     * The semaphore of the payment gateway.
     *
     * @param calls completed since the beginning
     * @param waiters longest wait first
     */
    public record Semaphore(String name, int permits, long calls, List<Caller> holders, List<Caller> waiters) {}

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

    /** Whether every check passed. */
    public boolean passed() {
        return phase.equals("passed");
    }
}
