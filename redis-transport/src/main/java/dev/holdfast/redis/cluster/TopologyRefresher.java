package dev.holdfast.redis.cluster;

import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.Activity;
import dev.holdfast.redis.connection.PeriodicTask;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the topology current by asking several nodes for it: every few seconds, because a node that was removed from
 * the cluster does not report that; and soon after a command has failed or was redirected.
 *
 * <p>The first of these queries is sent at once, the following ones after growing pauses, until there has been no
 * query for a while: commands to a dead primary fail by the thousand until its successor is elected, which takes
 * seconds. All times have a random part, so that clients do not query at the same moment.
 *
 * <p>An {@linkplain Activity idle} client queries one node after its releases and otherwise every 30 to 40 s, and the others
 * only if that reports a change.
 */
final class TopologyRefresher {

    private static final long INTERVAL = Duration.ofSeconds(5).toNanos();
    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(25), Duration.ofMillis(200));
    private static final long QUIET_PERIOD = Duration.ofSeconds(2).toNanos();
    /** A query ends then with the replies that it has. If it has none, the late ones count: the link may be slow. */
    private static final long REPLY_TIMEOUT = Duration.ofMillis(500).toNanos();

    private final TimeSource time;
    private final Activity activity;
    private final Supplier<List<Node>> nodesToQuery;
    private final Consumer<Topology> onTopology;
    private final AtomicBoolean queryPending = new AtomicBoolean();

    /** Whether a query was requested since the last one was sent, whose replies may be older than the reason. */
    private volatile boolean requested;

    private final ReentrantLock reporting = new ReentrantLock();
    private final AtomicInteger queriesInRow = new AtomicInteger();
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private volatile long lastQueryNanos;
    private volatile @Nullable Topology latest;
    private volatile Subscription periodic = () -> {};
    private volatile boolean closed;

    /**
     * @param nodesToQuery supplies the nodes to ask
     * @param onTopology receives each combined topology
     */
    TopologyRefresher(
            TimeSource time, Activity activity, Supplier<List<Node>> nodesToQuery, Consumer<Topology> onTopology) {
        this.time = time;
        this.activity = activity;
        this.nodesToQuery = nodesToQuery;
        this.onTopology = onTopology;
        lastQueryNanos = time.nanos() - QUIET_PERIOD;
    }

    /**
     * Starts the periodic queries. The returned future completes with the first topology, and fails if every node has
     * refused.
     */
    CompletableFuture<Void> begin() {
        periodic = PeriodicTask.start(time, INTERVAL, 2 * INTERVAL, this::queryPeriodically);
        refreshSoon();
        return first;
    }

    /** Requests a query, because the topology may have changed. */
    void refreshSoon() {
        requested = true;
        if (closed || !queryPending.compareAndSet(false, true)) return;
        if (time.nanos() - lastQueryNanos > QUIET_PERIOD) queriesInRow.set(0);
        long longest = PAUSES.nanos(queriesInRow.getAndIncrement());
        time.schedule(queriesInRow.get() == 1 ? 0 : randomBetween(longest / 2, longest), this::query);
    }

    /** Asks one node, if the client has released something that a failover may have lost. */
    void queryAfterLastRelease() {
        if (activity.needsLastCheck(lastQueryNanos)) queryOne();
    }

    void close() {
        closed = true;
        periodic.close();
    }

    private void queryPeriodically() {
        if (activity.isActive()) refreshSoon();
        else if (time.nanos() - lastQueryNanos >= Activity.KEEP_ALIVE) queryOne();
    }

    /** The view of one node may be outdated, so it is only compared. */
    private void queryOne() {
        lastQueryNanos = time.nanos();
        List<Node> known = nodesToQuery.get();
        if (known.isEmpty()) return;
        Node node = known.get(Randomness.jitter(time).nextInt(known.size()));
        node.command(List.of("CLUSTER", "NODES"))
                .thenApply(reply -> Topology.of(List.of(
                        NodeView.of(String.join("\n", reply), node.address().host()))))
                .whenComplete((seen, failure) -> {
                    Topology last = latest;
                    if (failure != null || last == null || !Arrays.equals(seen.owners(), last.owners())) refreshSoon();
                });
    }

    private void query() {
        if (closed) return;
        requested = false;
        lastQueryNanos = time.nanos();
        List<Node> queried = nodesToQuery.get();
        TopologyQuery query = new TopologyQuery(queried.size());
        queried.forEach(query::query);
        if (queried.isEmpty()) query.finish();
    }

    private long randomBetween(long least, long most) {
        return Randomness.jitter(time).nextLong(least, most + 1);
    }

    /** One query to several nodes, and their answers. */
    private final class TopologyQuery {

        private final Queue<NodeView> views = new ConcurrentLinkedQueue<>();
        private final AtomicInteger unanswered;
        private final AtomicBoolean finished = new AtomicBoolean();
        private final Subscription timer;
        private volatile @Nullable Throwable lastFailure;

        /** The topology that this query may replace; any other is the result of a query that has overtaken it. */
        private @Nullable Topology replaces = latest;

        private volatile boolean endedEmpty;

        TopologyQuery(int nodesToQuery) {
            unanswered = new AtomicInteger(nodesToQuery);
            timer = time.schedule(REPLY_TIMEOUT, this::finish);
        }

        void query(Node node) {
            node.command(List.of("CLUSTER", "NODES"), true).whenComplete((reply, failure) -> {
                Throwable cause = failure == null ? null : Futures.cause(failure);
                node.recordOutcome(cause);
                if (cause == null) read(node, String.join("\n", reply));
                else lastFailure = cause;
                if (unanswered.decrementAndGet() == 0) finish();
                if (cause == null && endedEmpty) reportLate();
            });
        }

        private void read(Node node, String reply) {
            try {
                NodeView view = NodeView.of(reply, node.address().host());
                node.recordView(view);
                views.add(view);
            } catch (RuntimeException e) {
                lastFailure = e;
            }
        }

        void finish() {
            if (!finished.compareAndSet(false, true)) return;
            timer.close();
            endedEmpty = views.isEmpty();
            reporting.lock();
            try {
                report(List.copyOf(views));
            } finally {
                reporting.unlock();
                queryPending.set(false);
            }
            if (views.isEmpty() || requested) refreshSoon();
        }

        private void reportLate() {
            reporting.lock();
            try {
                if (latest == replaces) report(List.copyOf(views));
            } finally {
                reporting.unlock();
            }
        }

        private void report(List<NodeView> received) {
            if (closed) return;
            if (!received.isEmpty()) {
                Topology topology = Topology.of(received);
                latest = replaces = topology;
                onTopology.accept(topology);
                first.complete(null);
            } else if (unanswered.get() == 0 && lastFailure != null) {
                first.completeExceptionally(lastFailure);
            }
        }
    }
}
