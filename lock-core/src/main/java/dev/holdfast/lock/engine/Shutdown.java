package dev.holdfast.lock.engine;

import dev.holdfast.lock.internal.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * The holds that a closing client has revoked. Their holders may still be working, so the client releases only those that
 * the closing thread or an ended thread acquired. The others get a grace period for their own release, and then expire.
 *
 * <p>A client and its client of plain locks share one instance. Thread-safe.
 */
final class Shutdown {

    private static final Duration GRACE = Duration.ofSeconds(2);

    private final Queue<Hold> revoked = new ConcurrentLinkedQueue<>();
    private volatile long closerId;

    /** Called by the closing thread before any hold is revoked. */
    void begin() {
        closerId = Thread.currentThread().threadId();
    }

    /** Called under the mutex of the hold's resource, just before the hold is lost. */
    void revoking(Hold hold) {
        hold.closing(closerId);
        revoked.add(hold);
    }

    /** Blocks until all revoked holds are released, for the grace period at most. That is real time: it waits for threads. */
    void awaitHolders(Duration patience) {
        List<Hold> holds = new ArrayList<>();
        for (Hold next = revoked.poll(); next != null; next = revoked.poll()) holds.add(next);
        List<Hold> own = holds.stream()
                .filter(hold -> hold.acquirer.threadId == closerId || hold.acquirer.hasEnded())
                .toList();
        // A whenLost() callback may be stopping work on another thread, under any lease of a MultiLease.
        var _ = all(own, Hold::whenNotified).thenCompose(notified -> all(own, Hold::release));
        Blocking.atMost(patience.compareTo(GRACE) < 0 ? patience : GRACE, all(holds, Hold::whenReleased));
    }

    private static CompletableFuture<Void> all(List<Hold> holds, Function<Hold, CompletableFuture<?>> event) {
        return CompletableFuture.allOf(holds.stream().map(event).toArray(CompletableFuture<?>[]::new));
    }
}
