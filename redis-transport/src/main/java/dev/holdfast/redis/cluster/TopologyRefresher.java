package dev.holdfast.redis.cluster;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.Activity;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.PeriodicTask;
import java.lang.System.Logger.Level;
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
 *
 * <p>If no node has replied for a while, all of them may have new addresses. The query then goes to all known nodes and to the
 * fallback seeds. A fallback seed may by now belong to another cluster, so its reply counts only if no known node replies.
 */
final class TopologyRefresher {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    private static final long INTERVAL = Duration.ofSeconds(5).toNanos();
    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(25), Duration.ofMillis(200));
    private static final long QUIET_PERIOD = Duration.ofSeconds(2).toNanos();
    /** A query ends then with the replies that it has. If it has none, the late ones count: the link may be slow. */
    private static final long REPLY_TIMEOUT = Duration.ofMillis(500).toNanos();

    /** Longer than the reconnect backoff, so that a dropped connection does not bring in the fallback seeds. */
    private static final long FALLBACK_DELAY = Duration.ofSeconds(2).toNanos();

    /** A node that has neither replied nor failed may only be slow. */
    private static final long FALLBACK_DELAY_IF_SILENT = Duration.ofSeconds(30).toNanos();

    private final TimeSource time;
    private final Activity activity;
    private final Supplier<List<Node>> nodesToQuery;
    private final NodeTable nodes;
    private final List<Address> fallbackSeeds;
    private final Consumer<Topology> onTopology;
    private final AtomicBoolean queryPending = new AtomicBoolean();

    /** Whether a query was requested since the last one was sent, whose replies may be older than the reason. */
    private volatile boolean requested;

    private final ReentrantLock reporting = new Mutex();
    private final AtomicInteger queriesInRow = new AtomicInteger();
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private volatile long lastQueryNanos;

    /** When the first query since the last topology was sent; null if there was none. */
    private volatile @Nullable Long unansweredSince;

    /** Whether the last query failed at all its nodes. */
    private volatile boolean lastQueryFailed;

    private volatile @Nullable Topology latest;
    private volatile Subscription periodic = () -> {};
    private volatile boolean closed;

    /**
     * @param nodesToQuery supplies the nodes to ask
     * @param onTopology receives each combined topology
     */
    TopologyRefresher(
            TimeSource time,
            Activity activity,
            NodeTable nodes,
            List<Address> fallbackSeeds,
            Supplier<List<Node>> nodesToQuery,
            Consumer<Topology> onTopology) {
        this.nodes = nodes;
        this.fallbackSeeds = List.copyOf(fallbackSeeds);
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
        if (unansweredSince == null) unansweredSince = lastQueryNanos;
        boolean fallsBack = hasLostAllNodes();
        List<Node> known = fallsBack ? nodes.allKnown() : nodesToQuery.get();
        List<Node> fallbacks = fallsBack
                ? fallbackSeeds.stream()
                        .map(nodes::nodeAt)
                        .filter(seed -> !known.contains(seed))
                        .toList()
                : List.of();
        TopologyQuery query = new TopologyQuery(known.size() + fallbacks.size());
        known.forEach(node -> query.query(node, query.views));
        fallbacks.forEach(seed -> query.query(seed, query.fallbackViews));
        if (known.isEmpty() && fallbacks.isEmpty()) query.finish();
    }

    private boolean hasLostAllNodes() {
        Long since = unansweredSince;
        if (since == null || latest == null || fallbackSeeds.isEmpty()) return false;
        return time.nanos() - since >= (lastQueryFailed ? FALLBACK_DELAY : FALLBACK_DELAY_IF_SILENT);
    }

    private long randomBetween(long least, long most) {
        return Randomness.jitter(time).nextLong(least, most + 1);
    }

    /** One query to several nodes, and their answers. */
    private final class TopologyQuery {

        private final Queue<NodeView> views = new ConcurrentLinkedQueue<>();
        private final Queue<NodeView> fallbackViews = new ConcurrentLinkedQueue<>();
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

        void query(Node node, Queue<NodeView> replies) {
            node.command(List.of("CLUSTER", "NODES"), true).whenComplete((reply, failure) -> {
                Throwable cause = failure == null ? null : Futures.cause(failure);
                node.recordOutcome(cause);
                if (cause == null) read(node, String.join("\n", reply), replies);
                else lastFailure = cause;
                if (unanswered.decrementAndGet() == 0) finish();
                if (cause == null && endedEmpty) reportLate();
            });
        }

        private void read(Node node, String reply, Queue<NodeView> replies) {
            try {
                NodeView view = NodeView.of(reply, node.address().host());
                node.recordView(view);
                replies.add(view);
            } catch (RuntimeException e) {
                lastFailure = e;
            }
        }

        void finish() {
            if (!finished.compareAndSet(false, true)) return;
            timer.close();
            endedEmpty = views.isEmpty();
            lastQueryFailed = endedEmpty && unanswered.get() == 0;
            reporting.lock();
            try {
                report();
            } finally {
                reporting.unlock();
                queryPending.set(false);
            }
            if (views.isEmpty() || requested) refreshSoon();
        }

        private void reportLate() {
            reporting.lock();
            try {
                if (latest == replaces) report();
            } finally {
                reporting.unlock();
            }
        }

        private void report() {
            if (closed) return;
            List<NodeView> received = List.copyOf(views.isEmpty() ? fallbackViews : views);
            if (!received.isEmpty()) {
                if (views.isEmpty() && unansweredSince != null)
                    LOG.log(
                            Level.WARNING,
                            "No known cluster node replies: following the cluster at the seeds {0}.",
                            fallbackSeeds);
                Topology topology = Topology.of(received);
                latest = replaces = topology;
                unansweredSince = null;
                onTopology.accept(topology);
                first.complete(null);
            } else if (unanswered.get() == 0 && lastFailure != null) {
                first.completeExceptionally(lastFailure);
            }
        }
    }
}
