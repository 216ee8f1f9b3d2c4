package dev.holdfast.examples.demo.run;

import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.common.Finding;
import dev.holdfast.examples.common.Page;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.common.Workshop;
import dev.holdfast.examples.demo.ledger.Ledger;
import dev.holdfast.examples.demo.ledger.Ledger.Entry;
import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.ledger.Ledger.Lapse;
import dev.holdfast.examples.demo.ledger.LedgerClient;
import dev.holdfast.examples.demo.metrics.Telemetry;
import dev.holdfast.examples.demo.orders.Order;
import dev.holdfast.examples.demo.orders.Orders;
import dev.holdfast.examples.demo.run.WorkerFaults.Fault;
import dev.holdfast.examples.demo.verdict.HoldCheck;
import dev.holdfast.examples.demo.verdict.LedgerCheck;
import dev.holdfast.examples.demo.verdict.OverlapCheck;
import dev.holdfast.examples.demo.verdict.TotalsCheck;
import dev.holdfast.examples.demo.worker.FromWorker.Outcome;
import dev.holdfast.examples.demo.worker.Gateway;
import dev.holdfast.examples.demo.worker.ToWorker.Setup;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.spi.TimeSource;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One run of the demo, from setting up to the verdict. */
public final class Run implements AutoCloseable {

    private static final long FRAME_MILLIS = 250;
    private static final long POINT_MILLIS = 500;
    private static final int BUSIEST = 6;

    /** The number of orders in which to look for the items whose stock is shown: items that sell from the beginning. */
    private static final int FIRST = 2_000;

    private final TimeSource time = TimeSource.system();

    /** Begins the name of every lock and counter of this run. */
    private final String prefix =
            "demo:" + Long.toString(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE), 36) + ':';

    private final Settings settings;
    private final Workshop workshop;
    private final Servers servers;
    private final Telemetry telemetry = Telemetry.withPrefix(prefix);
    private final Ledger ledger;
    private final Stock stock;
    private final RunState runState;
    private final Dealer dealer;
    private final Crew crew;
    private final WorkerFaults workerFaults;
    private final NodeKill nodeKill;
    private final List<String> counters;

    /** Held while a state is shown, so that none follows the last one. */
    private final ReentrantLock showing = new ReentrantLock();

    private Consumer<LiveState> watcher = state -> {};
    private @Nullable LiveState shown;
    private volatile boolean cut;

    private Run(Settings settings, Workshop workshop) throws DemoException, SQLException {
        this.settings = settings;
        this.workshop = workshop;
        Orders orders = settings.orders();
        servers = workshop.add(settings.servers().get());
        // Longer than a failover.
        stock = new Stock(
                workshop.connect(
                        servers.uri(), builder -> telemetry.meter(builder).patience(Duration.ofSeconds(15))),
                prefix,
                orders.items(),
                settings.stock());
        ledger = workshop.add(Ledger.create(workshop.folder(), orders.accounts()));
        LiveState.Facts facts = new LiveState.Facts(
                settings.workers(),
                settings.threads(),
                settings.seconds(),
                settings.leaseMillis(),
                servers.isOwn() ? servers.name() : redis(),
                orders.source(),
                orders.accounts().stream().mapToInt(String::length).max().orElse(0),
                LiveState.GROUPS);
        List<String> busiest = orders.most(Order::account, BUSIEST, Integer.MAX_VALUE);
        runState = new RunState(facts, busiest, ledger::audit);
        dealer = new Dealer(orders, this::roundBegins);
        crew = new Crew(settings.workers(), runState, dealer);
        LedgerClient look = workshop.add(new LedgerClient(ledger.address()));
        workerFaults = new WorkerFaults(runState, crew, look, settings.leaseMillis());
        nodeKill = new NodeKill(runState, servers, prefix + "account:", busiest.get(0));
        counters = new ArrayList<>(List.of("accepted", "rejected", "revenue"));
        orders.most(Order::item, BUSIEST, FIRST).forEach(item -> counters.add("stock:" + item));
    }

    /**
     * Sets everything up.
     *
     * @throws DemoException if Redis, a file or a worker is not available
     */
    public static Run prepare(Settings settings) throws DemoException, InterruptedException {
        return Workshop.open("the demo", workshop -> new Run(settings, workshop));
    }

    /** The address of Redis, without its password. */
    public String redis() {
        return Workshop.hidden(servers.uri());
    }

    /** What the run works on. */
    public Servers servers() {
        return servers;
    }

    /** Adds to the page the meters of this process, the addresses of all meters, and the buttons of the workers. */
    public void expose(Page page) {
        page.buttons("/workers/", workerFaults);
        page.document("/metrics", Telemetry.TYPE, telemetry::scrape);
        page.document("/targets", "application/json", () -> {
            Map<String, String> targets = new TreeMap<>(crew.targets());
            targets.put("coordinator", page.address());
            return Telemetry.targets(targets);
        });
    }

    /** What the buttons of the workers do. */
    Page.Buttons buttons() {
        return workerFaults;
    }

    /** Ends the run now; the checks follow. */
    public void cutShort() {
        cut = true;
    }

    /**
     * Runs, checks and returns the last state, with the verdict.
     *
     * @param watching receives every new state, and must not block before the last one. There always is a last one, also
     *     after Ctrl-C or a failure
     */
    public LiveState execute(Consumer<LiveState> watching) throws DemoException, InterruptedException {
        watcher = watching;
        workshop.onCtrlC(this::stop);
        try {
            stock.deliver();
            stock.finish();
            crew.start(setups(), workshop);
            show("starting", List.of());
            crew.awaitReady();
            return work();
        } catch (IOException | SQLException failure) {
            throw new DemoException("the demo failed: " + failure.getMessage(), failure);
        } catch (CompletionException | HoldfastException failure) {
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            throw new DemoException("Redis at " + redis() + " failed: " + cause.getMessage(), failure);
        } finally {
            stop();
        }
    }

    /** Shows that the run has ended without a verdict, unless it has one. */
    private void stop() {
        showing.lock();
        try {
            runState.stop();
            show("stopped", List.of());
        } finally {
            showing.unlock();
        }
    }

    private List<Setup> setups() {
        return IntStream.rangeClosed(1, settings.workers())
                .mapToObj(worker -> new Setup(
                        worker, settings.threads(), servers.uri(), prefix, settings.leaseMillis(), ledger.address()))
                .toList();
    }

    private LiveState work() throws InterruptedException, SQLException {
        runState.begins();
        workerFaults.opens();
        List<Finding> faults = workAndShow();
        workerFaults.closes();
        Finding processed = crew.finish();
        show("checking", List.of());
        stock.finish();
        stock.read(counters);
        ledger.finishAudit();
        Lapse lapse = nodeKill.lapse();
        HoldCheck holds = new HoldCheck(ledger, lapse, nodeKill.outage());
        List<Finding> findings = new ArrayList<>(List.of(
                LedgerCheck.finding(ledger, dealer.distinctDealt()),
                totals(lapse),
                holds.tokens(),
                holds.overlaps(),
                OverlapCheck.ofSemaphore(Gateway.PERMITS, runState.gatewayCalls(), lapse, nodeKill.outage()),
                processed));
        findings.addAll(faults);
        workerFaults.byHand().ifPresent(findings::add);
        return show(findings.stream().allMatch(Finding::passed) ? "passed" : "failed", findings);
    }

    /** Lets the workers work for the given time, and shows several times a second what they do. */
    private List<Finding> workAndShow() throws InterruptedException {
        ScheduledExecutorService screen = Executors.newSingleThreadScheduledExecutor();
        Runnable show = () -> show("running", List.of());
        screen.scheduleAtFixedRate(show, 0, FRAME_MILLIS, TimeUnit.MILLISECONDS);
        screen.scheduleAtFixedRate(this::point, POINT_MILLIS, POINT_MILLIS, TimeUnit.MILLISECONDS);
        try {
            return workWithFaults();
        } finally {
            screen.shutdown();
            screen.awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    private void point() {
        runState.nextPoint(POINT_MILLIS / 1_000.0);
        stock.ask(counters);
    }

    /** Causes the faults one after the other, with equal pauses. */
    private List<Finding> workWithFaults() throws InterruptedException {
        List<Fault> wanted = new ArrayList<>();
        if (settings.pause()) wanted.add(workerFaults::pause);
        if (settings.kill()) wanted.add(workerFaults::kill);
        if (settings.killNode()) wanted.add(nodeKill::inflict);
        long lasts = TimeUnit.SECONDS.toNanos(settings.seconds());
        long end = time.nanos() + lasts;
        List<Finding> findings = new ArrayList<>();
        for (Fault fault : wanted) {
            workUntil(time.nanos() + lasts / (wanted.size() + 2));
            findings.add(workerFaults.inflict(fault));
        }
        workUntil(end);
        return findings;
    }

    /** Returns earlier if the run is cut short, or no worker is left. */
    private void workUntil(long end) throws InterruptedException {
        boolean over = false;
        while (!over) over = cut || time.nanos() - end >= 0 || crew.awaitEnd(FRAME_MILLIS);
    }

    private Finding totals(Lapse lapse) throws SQLException {
        TotalsCheck totals = new TotalsCheck(settings.orders().items(), stock.delivered());
        ledger.eachEntry(totals::entry);
        ledger.eachEntryOf(lapse, totals::mayBeForgotten);
        runState.doubts().forEach(totals::doubt);
        stock.doubts().forEach(totals::doubt);
        for (Hold one : runState.interrupted()) {
            Entry entry = ledger.entry(one.order()).orElse(null);
            totals.interrupted(one, entry);
            if (entry != null && entry.token() == one.token()) {
                runState.booked(one.worker(), entry.accepted() ? Outcome.ACCEPTED : Outcome.REJECTED);
            }
        }
        for (Hold one : runState.refused()) {
            // The stock that it took may be gone as well.
            if (lapse.meets(one)) ledger.entry(one.order()).ifPresent(totals::mayBeMissingInStock);
        }
        return totals.finding(stock.take(totals.counters()));
    }

    private LiveState show(String phase, List<Finding> verdict) {
        showing.lock();
        try {
            if (shown != null && shown.isOver()) return shown;
            // The last reading is older than the totals, and Ctrl-C may have ended the server too.
            List<LiveState.Counter> read = phase.equals("stopped") ? List.of() : stock.latest();
            LiveState state = runState.state(phase, read, verdict);
            shown = state;
            watcher.accept(state);
            return state;
        } finally {
            showing.unlock();
        }
    }

    private void roundBegins(int round) {
        runState.note("info", "orders restarted, round " + round + ": new order IDs, new stock");
        stock.deliver();
    }

    /** Ends every process of the run and deletes its files. */
    @Override
    public void close() {
        workshop.close();
    }
}
