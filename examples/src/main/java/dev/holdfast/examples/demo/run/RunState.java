package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.worker.FromWorker;
import dev.holdfast.examples.demo.worker.FromWorker.Doubt;
import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.examples.demo.worker.FromWorker.Leaving;
import dev.holdfast.examples.demo.worker.FromWorker.Lost;
import dev.holdfast.examples.demo.worker.FromWorker.Outcome;
import dev.holdfast.examples.demo.worker.FromWorker.Trouble;
import dev.holdfast.examples.demo.worker.FromWorker.Waiting;
import dev.holdfast.lock.spi.TimeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of all workers, as they reported it. Written by the threads that read their messages; read by the page, the
 * progress bar, the faults and the final report. Safe for use by many threads.
 */
final class RunState {

    private final ReentrantLock lock = new ReentrantLock();
    private final TimeSource time = TimeSource.system();
    private final LiveState.Facts facts;
    private final Consumer<Hold> audit;
    private final List<WorkerState> workers = new ArrayList<>();
    private final EventLog events = new EventLog();
    private final List<LiveState.Point> points = new ArrayList<>();
    private final List<Hold> interrupted = new ArrayList<>();
    private final List<Hold> refused = new ArrayList<>();
    private final List<Doubt> doubts = new ArrayList<>();
    private final Tally all = new Tally();
    private final GatewayState gateway = new GatewayState();
    private final List<String> busiest;
    private final HoldLines lines;

    /** Those of {@link LiveState#GROUPS} since the last point of the charts. */
    private List<Tally> groups = List.of(new Tally(), new Tally(), new Tally());

    private Consumer<Holding> grants = holding -> {};
    private long begun = time.nanos();
    private boolean running;

    /** The orders that the first workers completed while the others were starting. */
    private long early;

    /** When the last worker ended. */
    private long finished = Long.MAX_VALUE;

    /**
     * @param busiest the accounts with the most orders, whose locks are shown
     * @param audit receives each completed hold; must not block
     */
    RunState(LiveState.Facts facts, List<String> busiest, Consumer<Hold> audit) {
        this.facts = facts;
        this.audit = audit;
        this.busiest = busiest;
        lines = new HoldLines(busiest);
    }

    void started(int worker, long pid) {
        run(() -> workers.add(new WorkerState(worker, pid)));
    }

    /** All workers have started: times count from now. What happened before has the time 0. */
    void begins() {
        run(() -> {
            begun = time.nanos();
            running = true;
            early = all.totals().operations();
            groups = List.of(new Tally(), new Tally(), new Tally());
        });
    }

    private double seconds(long nanos) {
        return (nanos - begun) / 1_000 / 1e6;
    }

    /** Applies a message. */
    void received(int worker, FromWorker message) {
        run(() -> {
            WorkerState one = workers.get(worker - 1);
            if (one.ended) return;
            if (one.state.equals("starting")) one.state = "running";
            take(one, message);
        });
    }

    private void take(WorkerState worker, FromWorker message) {
        if (message instanceof Waiting waiting) {
            worker.waits.put(waiting.thread(), waiting);
        } else if (message instanceof Holding holding) {
            worker.waits.remove(holding.thread());
            worker.holds.put(holding.thread(), holding);
            Tally group = groups.get(busiest.contains(holding.account()) ? 1 : 2);
            for (Tally each : List.of(worker.tally, all, groups.get(0), group)) each.add(holding);
            grants.accept(holding);
        } else if (message instanceof Leaving leaving) {
            leaves(worker, leaving);
        } else if (message instanceof Lost lost) {
            count(worker, Tally.LOSS);
            worker.holds.values().stream()
                    .filter(hold -> hold.account().equals(lost.account()))
                    .forEach(worker.lost::add);
            String text =
                    "worker %d lost its lease on account %s: %s".formatted(worker.worker, lost.account(), lost.cause());
            event("loss", text, lost.account());
        } else if (message instanceof Trouble trouble) {
            event("trouble", "worker %d: %s".formatted(worker.worker, trouble.text()), null);
        } else {
            gateway.received(worker, message);
        }
    }

    private void count(WorkerState worker, String what) {
        for (Tally each : List.of(worker.tally, all, groups.get(0))) each.add(what);
    }

    private void leaves(WorkerState worker, Leaving leaving) {
        Holding hold = worker.holds.remove(leaving.thread());
        if (hold == null) {
            throw new IllegalArgumentException("worker " + worker.worker + " leaves what it does not hold");
        }
        worker.lost.remove(hold);
        Outcome outcome = leaving.result().outcome();
        count(worker, outcome.name());
        doubts.addAll(leaving.result().doubts());
        Hold over = over(worker, hold, leaving.at(), leaving.held() ? "released" : "lost");
        if (outcome != Outcome.REFUSED) return;
        refused.add(over);
        String text = "stale write by worker %d to account %s rejected: token %d is older than %d";
        long newer = leaving.result().newer();
        event("refused", text.formatted(worker.worker, hold.account(), hold.token(), newer), hold.account());
    }

    /** @param end released, lost, died or stopped */
    private Hold over(WorkerState worker, Holding hold, long exited, String end) {
        long expired = end.equals("released") ? exited : Math.min(exited, hold.until());
        boolean paused = worker.wasPausedSince(hold.at() - hold.waited());
        Hold over = new Hold(
                hold.order(),
                hold.account(),
                hold.token(),
                worker.worker,
                hold.thread(),
                hold.at(),
                exited,
                expired,
                paused);
        audit.accept(over);
        if (running && exited - begun > 0) {
            lines.over(stretch(worker, hold, end.equals("died") ? hold.until() : expired, exited, end));
        }
        return over;
    }

    private LiveState.Stretch stretch(WorkerState worker, Holding hold, long valid, long to, String end) {
        double from = seconds(hold.at());
        return new LiveState.Stretch(
                hold.account(), worker.worker, hold.thread(), from, Math.max(from, seconds(valid)), seconds(to), end);
    }

    /**
     * The last message of the worker has been read.
     *
     * @param failure how its process ended, unless it ended normally
     */
    void ended(int worker, @Nullable String failure) {
        run(() -> {
            WorkerState one = workers.get(worker - 1);
            if (one.ended) return;
            // One that never began has neither worked nor died at work.
            if (one.isRunning() || one.state.equals("paused")) {
                if (failure == null) one.state = "done";
                else
                    mark(
                            worker,
                            "dead",
                            "kill",
                            "worker %d (pid %d) died: %s".formatted(worker, one.pid, failure),
                            null);
            }
            end(one, "died");
        });
    }

    /** The run ends without a verdict, and its workers with it. What they report from now on is ignored. */
    void stop() {
        run(() -> {
            for (WorkerState one : workers) {
                if (!one.ended) {
                    if (!one.state.equals("killed")) one.state = "stopped";
                    end(one, "stopped");
                }
                one.holds.clear();
                one.permits.clear();
            }
        });
    }

    private void end(WorkerState worker, String how) {
        long now = time.nanos();
        worker.ended = true;
        for (Holding hold : worker.holds.values()) {
            if (how.equals("died")) lines.trouble(hold.account(), seconds(now));
            interrupted.add(over(worker, hold, now, how));
        }
        gateway.ended(worker, now);
        if (workers.stream().allMatch(one -> one.ended)) finished = now;
    }

    /** Counts an order that the worker had booked, but could not report before it died. */
    void booked(int worker, Outcome outcome) {
        run(() -> count(workers.get(worker - 1), outcome.name()));
    }

    /**
     * Changes the state of the worker, and adds an event.
     *
     * @param account whose lock it holds meanwhile, if it holds one
     */
    void mark(int worker, String state, String kind, String text, @Nullable String account) {
        run(() -> {
            WorkerState one = workers.get(worker - 1);
            if (one.ended) return;
            one.state = state;
            if (!state.equals("running")) one.suspended = time.nanos();
            event(kind, text, account);
        });
    }

    /** Adds an event. */
    void note(String kind, String text) {
        run(() -> event(kind, text, null));
    }

    private void event(String kind, String text, @Nullable String account) {
        double at = running ? seconds(time.nanos()) : 0;
        events.add(at, kind, text, account);
        if (account != null) lines.trouble(account, at);
    }

    /** Looks at a worker. */
    <T> T of(int worker, Function<WorkerState, T> question) {
        return get(() -> question.apply(workers.get(worker - 1)));
    }

    /** One of the states of {@link LiveState.Worker}. */
    String stateOf(int worker) {
        return of(worker, one -> one.state);
    }

    /** The number of workers that are running. */
    long running() {
        return get(() -> workers.stream().filter(WorkerState::isRunning).count());
    }

    /** Whether another worker waits for this account. */
    boolean isWantedElsewhere(int worker, String account) {
        return get(() -> workers.stream()
                .filter(other -> other.worker != worker && other.isRunning())
                .flatMap(other -> other.waits.values().stream())
                .anyMatch(waiting -> waiting.account().equals(account)));
    }

    /** Passes each hold that begins from now on to this listener, which must not block. */
    void onGrant(Consumer<Holding> listener) {
        run(() -> grants = listener);
    }

    /** The holds whose late write was refused. */
    List<Hold> refused() {
        return get(() -> List.copyOf(refused));
    }

    /** The holds over which a worker has died. */
    List<Hold> interrupted() {
        return get(() -> List.copyOf(interrupted));
    }

    /** The holds of the gateway's permits. */
    List<Hold> gatewayCalls() {
        return get(gateway::calls);
    }

    List<Doubt> doubts() {
        return get(() -> List.copyOf(doubts));
    }

    /** Completes a point of the charts: all since the last one, which was so many seconds ago. */
    void nextPoint(double seconds) {
        run(() -> {
            List<LiveState.Totals> totals = groups.stream().map(Tally::totals).toList();
            points.add(new LiveState.Point(
                    seconds(time.nanos()),
                    totals.get(0).operations() / seconds,
                    totals.get(0).arrivals().per(seconds),
                    totals.stream()
                            .map(group -> group.holds() == 0 ? null : group.waits())
                            .toList()));
            groups = List.of(new Tally(), new Tally(), new Tally());
        });
    }

    /** What can be seen now. Points and ended holds are returned once. */
    LiveState state(String phase, List<LiveState.Counter> counters, List<Finding> verdict) {
        return get(() -> {
            long now = time.nanos();
            double elapsed = seconds(Math.min(now, finished));
            LiveState.Totals totals = all.totals();
            Map<String, LiveState.Holder> holders = WaitQueues.holders(workers, now);
            List<LiveState.Stretch> open = open(now, holders);
            LiveState state = new LiveState(
                    phase,
                    elapsed,
                    facts,
                    totals,
                    new LiveState.Figures(
                            Text.number(
                                    running && elapsed > 0 ? Math.round((totals.operations() - early) / elapsed) : 0),
                            Text.millis(totals.waits().p50()),
                            Text.millis(totals.waits().p99())),
                    workers.stream()
                            .map(worker -> worker.view(facts.threads(), now, holders))
                            .toList(),
                    events.events(),
                    events.omitted(),
                    List.copyOf(points),
                    lines.lanes(),
                    lines.takeFresh(),
                    open,
                    WaitQueues.of(workers, holders),
                    counters,
                    gateway.view(workers, now),
                    verdict);
            points.clear();
            return state;
        });
    }

    /** The holds to draw that have not ended. Each lock of a paused worker gets a lane. */
    private List<LiveState.Stretch> open(long now, Map<String, LiveState.Holder> holders) {
        List<LiveState.Stretch> open = new ArrayList<>();
        for (WorkerState worker : workers) {
            if (worker.ended) continue;
            for (Holding hold : worker.holds.values()) {
                if (worker.isSuperseded(hold, now, holders)) continue;
                if (!worker.isRunning()) lines.trouble(hold.account(), seconds(now));
                long valid = worker.hasExpired(hold, now) ? hold.until() : now;
                if (lines.isShown(hold.account())) open.add(stretch(worker, hold, valid, now, "open"));
            }
        }
        return open;
    }

    private void run(Runnable task) {
        get(() -> {
            task.run();
            return true;
        });
    }

    private <T> T get(Supplier<T> task) {
        lock.lock();
        try {
            return task.get();
        } finally {
            lock.unlock();
        }
    }
}
