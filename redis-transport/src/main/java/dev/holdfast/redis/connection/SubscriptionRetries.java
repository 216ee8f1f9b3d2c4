package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.internal.ErrorReply;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Retries in the background the subscriptions that a busy or full server refuses. Only for subscribers that also poll, and so can
 * start without notifications. Thread-safe.
 */
final class SubscriptionRetries {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    /** Each retry opens a connection, and a server can be full for hours. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

    private final TimeSource time;
    private final Executor blockingTasks;
    private final Set<Retry> pending = PinnedMap.newSet();
    private volatile boolean closed;

    /** @param blockingTasks runs the retries */
    SubscriptionRetries(TimeSource time, Executor blockingTasks) {
        this.time = time;
        this.blockingTasks = blockingTasks;
    }

    /**
     * Subscribes now or later. Any failure but a temporary refusal is thrown.
     *
     * @param subscribe blocks until the server has confirmed
     * @param resumed runs when a retry has succeeded
     */
    Subscription subscribe(Supplier<Subscription> subscribe, Runnable resumed) {
        try {
            return subscribe.get();
        } catch (RuntimeException e) {
            if (!ErrorReply.defersSubscription(e)) throw e;
            if (pending.isEmpty())
                LOG.log(
                        Level.WARNING,
                        "Waiters rely on polling until Redis accepts the pub/sub subscription, which is retried: {0}",
                        e.getMessage());
            Retry retry = new Retry(subscribe, resumed);
            retry.outOfMemory = ErrorReply.isOutOfMemory(e);
            pending.add(retry);
            retry.schedule(0);
            return retry;
        }
    }

    /** Whether a subscription is being retried because the server is out of memory. */
    boolean awaitsMemory() {
        return pending.stream().anyMatch(retry -> retry.outOfMemory);
    }

    void close() {
        closed = true;
    }

    private final class Retry implements Subscription {

        private final Supplier<Subscription> subscribe;
        private final Runnable resumed;

        /** The confirmed subscription; cancelled if this one is closed first. */
        private final CompletableFuture<Subscription> confirmed = new CompletableFuture<>();

        /** Whether a permanent failure was logged, which the first refusal had hidden. */
        private volatile boolean warned;

        private volatile boolean outOfMemory;

        Retry(Supplier<Subscription> subscribe, Runnable resumed) {
            this.subscribe = subscribe;
            this.resumed = resumed;
        }

        void schedule(int failures) {
            long longest = BACKOFF.nanos(failures);
            time.schedule(Randomness.jitter(time).nextLong(longest / 2, longest), () -> {
                if (!closed && !confirmed.isDone()) CallbackExecutors.run(blockingTasks, () -> attempt(failures));
            });
        }

        private void attempt(int failures) {
            Subscription subscription;
            try {
                subscription = subscribe.get();
            } catch (RuntimeException e) {
                outOfMemory = ErrorReply.isOutOfMemory(e);
                if (!closed && !warned && !Failures.isTransient(e) && !ErrorReply.defersSubscription(e)) {
                    warned = true;
                    LOG.log(Level.WARNING, "Waiters still rely on polling: {0}", e.getMessage());
                }
                schedule(failures + 1);
                return;
            }
            pending.remove(this);
            if (!confirmed.complete(subscription)) {
                subscription.close();
                return;
            }
            if (pending.isEmpty()) LOG.log(Level.INFO, "Redis has accepted the pub/sub subscription.");
            resumed.run();
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // nothing is to be closed if it was cancelled
        public void close() {
            pending.remove(this);
            confirmed.cancel(false);
            confirmed.thenAccept(Subscription::close);
        }
    }
}
