package dev.holdfast.redis.cluster;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports renewals without a reply after 500 ms, at most once a second. A holder has to find the successor of a primary that hangs
 * within the grace period, however long its command timeout is. Its probes are marked as renewals too.
 *
 * <p>One timer serves all renewals, and runs only while there are any. Thread-safe.
 */
final class LateRenewals {

    private static final long LATE = Duration.ofMillis(500).toNanos();
    private static final long BETWEEN_REPORTS = Duration.ofSeconds(1).toNanos();
    private static final long BETWEEN_CHECKS = Duration.ofMillis(50).toNanos();

    private record Renewal(Node node, long lateAt, CompletableFuture<?> reply) {}

    private final TimeSource time;
    private final Runnable onLate;
    private final Queue<Renewal> sent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isCheckDue = new AtomicBoolean();
    private volatile Set<Node> lateNodes = Set.of();

    LateRenewals(TimeSource time, Runnable onLate) {
        this.time = time;
        this.onLate = onLate;
    }

    void watch(Node node, CompletionStage<?> reply) {
        sent.add(new Renewal(node, time.nanos() + LATE, reply.toCompletableFuture()));
        checkIn(LATE);
    }

    /** Whether the node has caused a report within the last second. */
    boolean isLate(Node node) {
        return lateNodes.contains(node);
    }

    private void checkIn(long delay) {
        if (isCheckDue.compareAndSet(false, true)) time.schedule(delay, this::check);
    }

    /** Each renewal is reported once: one that stays in flight at a replaced primary causes no further queries. */
    private void check() {
        long now = time.nanos();
        Set<Node> late = new HashSet<>();
        for (Renewal oldest = sent.peek(); oldest != null; oldest = sent.peek()) {
            if (!oldest.reply.isDone()) {
                if (now - oldest.lateAt < 0) break;
                late.add(oldest.node);
            }
            sent.remove();
        }
        lateNodes = late;
        if (!late.isEmpty()) {
            time.schedule(BETWEEN_REPORTS, this::check);
            onLate.run();
            return;
        }
        isCheckDue.set(false);
        Renewal next = sent.peek();
        if (next != null) checkIn(Math.max(BETWEEN_CHECKS, next.lateAt - now));
    }
}
