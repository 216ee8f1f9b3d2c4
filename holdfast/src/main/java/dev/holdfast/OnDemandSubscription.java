package dev.holdfast;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.CallbackExecutors;
import dev.holdfast.lock.internal.DelayedCommands;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lock client's transport in a {@link Holdfast}. It saves the pub/sub connection of an application that only counts.
 *
 * <p>The lock client subscribes at startup, so that a missing ACL permission fails the start. If it runs no script in the next
 * 5 s, its subscription is suspended. Its first script restores the subscription for good. Scripts wait for that, because a
 * waiter without a subscription is skipped; but only for a second, because a plain lock would need no second connection.
 */
final class OnDemandSubscription {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    private static final long UNUSED_FOR = Duration.ofSeconds(5).toNanos();
    private static final long LONGEST_DELAY = Duration.ofSeconds(1).toNanos();
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(5));
    private static final Subscription CLOSED = () -> {};

    private enum State {
        UNUSED,
        SUSPENDED,
        RESTORING,
        USED
    }

    private final RedisTransport transport;
    private final TimeSource time;
    private final Executor blockingTasks;
    private final AtomicReference<State> state = new AtomicReference<>(State.UNUSED);
    private final AtomicReference<Subscription> current = new AtomicReference<>(() -> {});
    private final CompletableFuture<@Nullable Void> suspended = new CompletableFuture<>();
    private final DelayedCommands delayed = new DelayedCommands();
    private volatile Supplier<Subscription> subscribe = () -> () -> {};
    private volatile Runnable resumed = () -> {};
    private volatile Subscription timer = () -> {};

    private OnDemandSubscription(RedisTransport transport, TimeSource time, Executor blockingTasks) {
        this.transport = transport;
        this.time = time;
        this.blockingTasks = blockingTasks;
    }

    /** Wraps a transport for one lock client, which subscribes once. */
    static RedisTransport over(RedisTransport transport, TimeSource time, Executor blockingTasks) {
        return new OnDemandSubscription(transport, time, blockingTasks).new Transport(transport);
    }

    private Subscription begin(String channel, Consumer<String> messages, Runnable resumed) {
        this.subscribe = () -> transport.subscribe(channel, messages, resumed);
        this.resumed = resumed;
        current.set(subscribe.get());
        timer = time.schedule(UNUSED_FOR, () -> CallbackExecutors.run(blockingTasks, this::suspend));
        return () -> {
            current.getAndSet(CLOSED).close();
            timer.close();
        };
    }

    private void suspend() {
        if (!state.compareAndSet(State.UNUSED, State.SUSPENDED)) return;
        Subscription open = current.get();
        try {
            if (open != CLOSED && current.compareAndSet(open, () -> {})) open.close();
        } finally {
            suspended.complete(null);
        }
    }

    private <T> CompletionStage<T> whenSubscribed(Supplier<CompletionStage<T>> script) {
        if (state.compareAndSet(State.UNUSED, State.USED)) return script.get();
        CompletionStage<T> reply = delayed.add(script);
        if (state.compareAndSet(State.SUSPENDED, State.RESTORING)) {
            timer = time.schedule(LONGEST_DELAY, this::stopDelaying);
            var unused = suspended.thenRun(() -> restoreInBackground(0));
        }
        if (state.get() == State.USED) delayed.sendAll();
        return reply;
    }

    /** Returns whether scripts were still delayed. */
    private boolean stopDelaying() {
        delayed.sendAll();
        boolean wasDelaying = state.getAndSet(State.USED) == State.RESTORING;
        delayed.sendAll();
        return wasDelaying;
    }

    private void restoreInBackground(int failures) {
        CallbackExecutors.run(blockingTasks, () -> {
            try {
                restore();
            } catch (RuntimeException e) {
                retry(failures, e);
            } finally {
                stopDelaying();
            }
        });
    }

    private void restore() {
        Subscription none = current.get();
        if (none == CLOSED) return;
        Subscription next = subscribe.get();
        timer.close();
        if (!current.compareAndSet(none, next)) next.close();
        // Scripts have run without the subscription: waiters poll, and holders revalidate.
        else if (!stopDelaying()) resumed.run();
    }

    private void retry(int failures, RuntimeException cause) {
        if (current.get() == CLOSED) return;
        if (failures == 0)
            LOG.log(
                    Level.WARNING,
                    "Cannot open the pub/sub connection, retrying in the background. Until then other clients overtake this"
                            + " one's waiters, and its holders learn of a lost lease only at their next renewal: {0}",
                    cause.getMessage());
        long pause = BACKOFF.nanos(failures, ThreadLocalRandom.current().nextDouble(0.5));
        timer = time.schedule(pause, () -> restoreInBackground(failures + 1));
    }

    /** The transport, or one of its nodes. */
    private final class Transport extends ForwardingTransport {

        Transport(RedisTransport delegate) {
            super(delegate);
        }

        @Override
        protected RedisTransport node(RedisTransport node) {
            return new Transport(node);
        }

        @Override
        public Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed) {
            return begin(channel, messages, resumed);
        }

        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            return state.get() == State.USED
                    ? super.evalsha(script, keys, args)
                    : whenSubscribed(() -> super.evalsha(script, keys, args));
        }
    }
}
