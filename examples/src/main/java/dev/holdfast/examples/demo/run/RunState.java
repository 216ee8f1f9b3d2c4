package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.common.Finding;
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

    private static final int NEWEST = 40;

    private final ReentrantLock lock = new ReentrantLock();
    private final TimeSource time = TimeSource.system();
    private final LiveState.Facts facts;
    private final Consumer<Hold> audit;
    private final List<WorkerState> workers = new ArrayList<>();
    private final List<LiveState.Event> events = new ArrayList<>();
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
        });
    }

    private double seconds(long nanos) {
        return (nanos - begun) / 1_000 / 1e6;
    }

    /** Applies a message. */
    void received(int worker, FromWorker message) {
        run(() -> {
            WorkerState one = workers.get(worker - 1);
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

    /** @param end released, lost or died */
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
        if (running && hold.at() - begun >= 0 && exited - hold.at() > 0) {
            Double stale = paused && expired < exited ? seconds(expired) : null;
            lines.over(new LiveState.Stretch(
                    hold.account(), worker.worker, hold.thread(), seconds(hold.at()), seconds(exited), end, stale));
        }
        return over;
    }

    /** The last message of the worker has been read. Its threads hold and wait for nothing any more. */
    void ended(int worker) {
        long now = time.nanos();
        run(() -> {
            WorkerState one = workers.get(worker - 1);
            // One that never began has not done its work.
            if (one.state.equals("running") || one.state.equals("paused")) one.state = "done";
            for (Holding hold : one.holds.values()) {
                interrupted.add(over(one, hold, now, "died"));
            }
            one.holds.clear();
            one.waits.clear();
            gateway.ended(one, now);
        });
    }

    /**
     * Changes the state of the worker, and adds an event.
     *
     * @param account whose lock it holds meanwhile, if it holds one
     */
    void mark(int worker, String state, String kind, String text, @Nullable String account) {
        run(() -> {
            WorkerState one = workers.get(worker - 1);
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
        String line = text.replaceAll("\\s*\\R\\s*", " ");
        events.add(new LiveState.Event(events.size() + 1L, at, kind, line, account));
        if (account != null) lines.trouble(account);
    }

    /** Looks at a worker. */
    <T> T of(int worker, Function<WorkerState, T> question) {
        return get(() -> question.apply(workers.get(worker - 1)));
    }

    /** Starting, running, paused, killed or done. */
    String stateOf(int worker) {
        return of(worker, one -> one.state);
    }

    /** The number of workers that are running. */
    long running() {
        return get(() -> workers.stream()
                .filter(worker -> worker.state.equals("running"))
                .count());
    }

    /** Whether another worker waits for this account. */
    boolean isWantedElsewhere(int worker, String account) {
        return get(() -> workers.stream()
                .filter(other -> other.worker != worker && other.state.equals("running"))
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
            LiveState state = new LiveState(
                    phase,
                    seconds(time.nanos()),
                    facts,
                    all.totals(),
                    workers.stream()
                            .map(worker -> worker.view(facts.threads(), this::seconds))
                            .toList(),
                    List.copyOf(events.subList(Math.max(0, events.size() - NEWEST), events.size())),
                    List.copyOf(points),
                    lines.lanes(),
                    lines.takeFresh(),
                    counters,
                    gateway.view(),
                    verdict);
            points.clear();
            return state;
        });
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
