package dev.holdfast.examples.demo.worker;

import dev.holdfast.Holdfast;
import dev.holdfast.examples.demo.ledger.LedgerClient;
import dev.holdfast.examples.demo.metrics.Telemetry;
import dev.holdfast.examples.demo.orders.Order;
import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.examples.demo.worker.FromWorker.Leaving;
import dev.holdfast.examples.demo.worker.FromWorker.Lost;
import dev.holdfast.examples.demo.worker.FromWorker.OrderRequest;
import dev.holdfast.examples.demo.worker.FromWorker.Outcome;
import dev.holdfast.examples.demo.worker.FromWorker.Ready;
import dev.holdfast.examples.demo.worker.FromWorker.Result;
import dev.holdfast.examples.demo.worker.FromWorker.Trouble;
import dev.holdfast.examples.demo.worker.FromWorker.Waiting;
import dev.holdfast.examples.demo.worker.ToWorker.Cling;
import dev.holdfast.examples.demo.worker.ToWorker.Deal;
import dev.holdfast.examples.demo.worker.ToWorker.Setup;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.fence.FenceListener;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.rig.ParentJvm;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The program of a worker JVM. Its virtual threads share one client of Redis, request orders, and process each under the lock of its
 * account. The coordinator starts it, and is told every step.
 */
public final class Worker implements LockListener {

    /** Longer than a failover. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final long ONE_SECOND = 1_000_000_000;

    /** How long a lock is kept at most, for another worker to want it: there may be no other order for its account. */
    private static final long CLINGS = ONE_SECOND / 4;

    private final TimeSource time = TimeSource.system();
    private final AtomicLong told = new AtomicLong(time.nanos() - ONE_SECOND);
    private final ThreadLocal<Arrival> arrival = ThreadLocal.withInitial(() -> Arrival.FRESH);
    private final Setup setup;
    private final ParentJvm coordinator;
    private final List<BlockingQueue<List<Order>>> inboxes;
    private final AtomicInteger working;
    private final FenceListener fence;
    private final Holdfast holdfast;
    private final LeaseOptions options;
    private volatile boolean clinging;

    private Worker(Setup setup, ParentJvm coordinator) throws IOException, InterruptedException {
        this.setup = setup;
        this.coordinator = coordinator;
        inboxes = Stream.<BlockingQueue<List<Order>>>generate(LinkedBlockingQueue::new)
                .limit(setup.threads())
                .toList();
        working = new AtomicInteger(setup.threads());
        Telemetry telemetry = Telemetry.withPrefix(setup.prefix());
        fence = telemetry.fence("ledger");
        holdfast = telemetry
                .meter(Holdfast.builder(setup.redis()))
                .listener(this)
                .connectTimeout(Duration.ofSeconds(30)) // all workers start at once
                .patience(PATIENCE)
                .connect();
        options = LeaseOptions.defaults().withDuration(Duration.ofMillis(setup.leaseMillis()));
        // On a busy machine, the first acquisition and renewal of a cold JVM can outlast the demo's short lease.
        try (LockLease first =
                holdfast.lock(accounts() + "warm-up:" + setup.worker()).acquire()) {
            first.renew();
        }
        // Open until the process ends.
        coordinator.send(new Ready(telemetry.serve()));
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        ParentJvm coordinator = ParentJvm.connect();
        Worker worker = new Worker(coordinator.next(Setup.class), coordinator);
        for (int thread = 1; thread <= worker.inboxes.size(); thread++) worker.start(thread);
        while (true) {
            ToWorker message = coordinator.next(ToWorker.class);
            if (message instanceof Deal deal)
                worker.inboxes.get(deal.thread() - 1).add(deal.orders());
            else if (message instanceof Cling cling) worker.clinging = cling.now();
        }
    }

    /** The last thread to finish ends the process. */
    private void start(int thread) {
        Runnable work = () -> {
            try {
                work(thread);
                if (working.decrementAndGet() > 0) return;
                holdfast.close();
                System.exit(0);
            } catch (InterruptedException | SQLException | RuntimeException fatal) {
                coordinator.send(new Trouble("fatal error: " + fatal.getMessage()));
                fatal.printStackTrace();
                Runtime.getRuntime().halt(1);
            }
        };
        Thread.ofVirtual().name("orders-" + thread).start(work);
    }

    /** Works until there are no more orders. */
    private void work(int thread) throws InterruptedException, SQLException {
        try (LedgerClient ledger = new LedgerClient(setup.ledger())) {
            OrderProcessor processor = new OrderProcessor(setup.worker(), thread, ledger, this::add, fence);
            Gateway gateway = new Gateway(
                    holdfast.semaphore(setup.prefix() + Gateway.NAME, Gateway.PERMITS)
                            .withOptions(options),
                    coordinator);
            while (true) {
                coordinator.send(new OrderRequest(thread));
                List<Order> orders = inboxes.get(thread - 1).take();
                if (orders.isEmpty()) return;
                for (Order order : orders) {
                    boolean refused = true;
                    while (refused) refused = process(thread, order, processor) == Outcome.REFUSED;
                    gateway.callIfDue(thread);
                }
            }
        }
    }

    private long add(String counter, long change) {
        return holdfast.counter(setup.prefix() + counter).add(change);
    }

    private Outcome process(int thread, Order order, OrderProcessor processor)
            throws InterruptedException, SQLException {
        String account = order.account();
        long began = time.nanos();
        coordinator.send(new Waiting(thread, order.id(), account, began));
        LockLease lease = holdfast.lock(accounts() + account, options).acquire();
        long token = lease.fencingToken();
        long at = time.nanos();
        long until = at + lease.remaining().toNanos();
        String how = arrival.get().name();
        coordinator.send(new Holding(thread, order.id(), account, token, at, until, at - began, how));
        while (clinging && time.nanos() - at < CLINGS) TimeUnit.MILLISECONDS.sleep(1);
        Result result = processor.process(order, token);
        coordinator.send(new Leaving(thread, time.nanos(), lease.isHeld(), result));
        // Not in a finally block: if the work fails, this process ends without releasing its locks, as after a crash.
        lease.close();
        return result.outcome();
    }

    private String accounts() {
        return setup.prefix() + "account:";
    }

    /** Called on the thread that has acquired it. */
    @Override
    public void acquired(Subject subject, Lease lease, Duration waited, Arrival how) {
        arrival.set(how);
    }

    @Override
    public void lost(Subject subject, Duration held, LossCause cause) {
        if (subject.name().startsWith(accounts())) coordinator.send(new Lost(account(subject), cause.name()));
        else coordinator.send(new Trouble("lost its permit for the gateway: " + cause));
    }

    @Override
    public void renewalFailed(Subject subject, Throwable failure) {
        long now = time.nanos();
        long last = told.get();
        // While a server is unavailable, the renewal of every lease is retried several times a second.
        if (now - last < ONE_SECOND || !told.compareAndSet(last, now)) return;
        coordinator.send(new Trouble("renewal of " + account(subject) + " failed: " + failure.getMessage()));
    }

    @Override
    public void abandoned(Subject subject) {
        coordinator.send(new Trouble(account(subject) + " was abandoned"));
    }

    private String account(Subject subject) {
        return subject.name().replace(accounts(), "").replace(setup.prefix(), "");
    }
}
