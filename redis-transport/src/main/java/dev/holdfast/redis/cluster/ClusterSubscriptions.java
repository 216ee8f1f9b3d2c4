package dev.holdfast.redis.cluster;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.Activity;
import dev.holdfast.redis.connection.CheckedPubSub;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.MovableSubscriptions;
import dev.holdfast.redis.connection.PubSubConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The channel subscriptions of one client, all of them on a single node: a cluster forwards each message to every node.
 *
 * <p>Exception: a node that was removed from the cluster, or is partitioned from it, receives no messages, though the
 * connection to it stays open. Therefore the node is checked after each topology refresh. The subscriptions move to another node
 * when the current one has no slots any more, sees only a minority of the cluster, does not answer, or its connection stays
 * down.
 */
final class ClusterSubscriptions {

    private static final long CHECK_INTERVAL = Duration.ofMillis(500).toNanos();

    private final Connector connector;
    private final NodeTable nodes;
    private final ConnectAttempt attempt;
    private final Activity activity;
    private final TimeSource time;
    private final Executor blockingTasks;
    private final Runnable onConnectionDown;
    private final MovableSubscriptions subscriptions = new MovableSubscriptions();

    /** Held while nodes are tried one after the other, so that only one caller chooses the node. */
    private final ReentrantLock choosing = new ReentrantLock();

    private final AtomicBoolean moving = new AtomicBoolean();
    private final AtomicBoolean checksStarted = new AtomicBoolean();
    private volatile @Nullable NodeSubscription current;
    private volatile boolean lost;
    private volatile boolean closed;

    /**
     * @param attempt its target and timeout count for each subscription
     * @param onConnectionDown runs at each check that finds the connection down
     */
    ClusterSubscriptions(
            Connector connector,
            NodeTable nodes,
            ConnectAttempt attempt,
            Activity activity,
            TimeSource time,
            Executor blockingTasks,
            Runnable onConnectionDown) {
        this.connector = connector;
        this.nodes = nodes;
        this.attempt = attempt;
        this.activity = activity;
        this.time = time;
        this.blockingTasks = blockingTasks;
        this.onConnectionDown = onConnectionDown;
    }

    /** The node that delivers the messages; null before the first subscription. */
    @Nullable
    Node node() {
        NodeSubscription now = current;
        return now == null ? null : now.node;
    }

    /** As {@link dev.holdfast.redis.RedisTransport#subscribe}. Tries one node after the other, the current one first. */
    Subscription add(String channel, Consumer<String> messages, Runnable resumed) {
        ConnectAttempt attempt = this.attempt.restarted();
        choosing.lock();
        try {
            BackendUnavailableException last = null;
            for (Node node : currentFirst()) {
                try {
                    Subscription subscription =
                            subscriptions.add(channel, messages, resumed, () -> moveTo(node, attempt).pubSub);
                    if (checksStarted.compareAndSet(false, true)) scheduleCheck();
                    return subscription;
                } catch (BackendUnavailableException e) {
                    if (closed || !e.isTransient() || attempt.remaining() <= 0) throw e;
                    last = e;
                }
            }
            throw last != null
                    ? last
                    : BackendUnavailableException.transientFailure("the cluster has no primary", null);
        } finally {
            choosing.unlock();
        }
    }

    /** Moves the subscriptions to another node if the current one is unusable. Does not block: the move runs on the executor. */
    void moveIfUnusable() {
        if (closed || subscriptions.isEmpty() || isUsable()) return;
        if (moving.compareAndSet(false, true)) CallbackExecutors.run(blockingTasks, this::move);
    }

    void reset() {
        NodeSubscription now = current;
        if (now != null) now.pubSub.reset();
    }

    void close() {
        closed = true;
        NodeSubscription now = current;
        if (now != null) now.pubSub.close();
    }

    private boolean isUsable() {
        NodeSubscription now = current;
        return now != null && !lost && nodes.isPrimary(now.node) && now.node.isHealthy();
    }

    private void scheduleCheck() {
        time.schedule(CHECK_INTERVAL, this::checkConnection);
    }

    /** A connection that is down at two checks in a row counts as lost: one that merely broke reconnects sooner. */
    private void checkConnection() {
        if (closed) return;
        NodeSubscription now = current;
        boolean down = now != null && !subscriptions.isEmpty() && !now.pubSub.isUp();
        lost = down && now.down;
        if (now != null) now.down = down;
        if (down) onConnectionDown.run();
        moveIfUnusable();
        scheduleCheck();
    }

    private void move() {
        choosing.lock();
        try {
            Node previous = node();
            for (Node node : nodes.candidates()) {
                if (closed || isUsable()) return;
                if (node == previous || !node.isHealthy()) continue;
                try {
                    moveTo(node, attempt.restarted());
                    return;
                } catch (BackendUnavailableException e) {
                    // Try the next node. If all fail, the next check tries again.
                }
            }
        } finally {
            choosing.unlock();
            moving.set(false);
        }
    }

    /** Moves all subscriptions to this node, unless they are there, and closes the connection to the previous one. */
    private NodeSubscription moveTo(Node node, ConnectAttempt attempt) {
        NodeSubscription previous = current;
        if (previous != null && previous.node == node) return previous;
        PubSubConnection messages = connector.openPubSub(node.address(), attempt.timeout());
        NodeSubscription next = new NodeSubscription(node, new CheckedPubSub(node, messages, activity, time));
        Runnable reportGap;
        try {
            reportGap = subscriptions.moveTo(next.pubSub, () -> true);
        } catch (RuntimeException e) {
            next.pubSub.close();
            throw e;
        }
        current = next;
        lost = false;
        if (previous != null) previous.pubSub.close();
        if (closed) next.pubSub.close();
        reportGap.run();
        return next;
    }

    private List<Node> currentFirst() {
        List<Node> ordered = new ArrayList<>(nodes.candidates());
        Node node = node();
        if (node != null && node.isHealthy()) {
            ordered.remove(node);
            ordered.add(0, node);
        }
        return ordered;
    }

    private static final class NodeSubscription {

        private final Node node;
        private final PubSubConnection pubSub;

        /** Whether the last check found the connection down. */
        private volatile boolean down;

        NodeSubscription(Node node, PubSubConnection pubSub) {
            this.node = node;
            this.pubSub = pubSub;
        }
    }
}
