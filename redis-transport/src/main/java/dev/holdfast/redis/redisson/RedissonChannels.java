package dev.holdfast.redis.redisson;

import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.connection.Subscriptions;
import dev.holdfast.redis.connection.Subscriptions.Channels;
import dev.holdfast.redis.connection.Subscriptions.Listener;
import dev.holdfast.redis.internal.ErrorReply;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.redisson.client.ChannelName;
import org.redisson.client.RedisClient;
import org.redisson.client.RedisConnection;
import org.redisson.client.RedisPubSubConnection;
import org.redisson.client.codec.StringCodec;
import org.redisson.client.protocol.CommandData;
import org.redisson.client.protocol.RedisCommand;
import org.redisson.client.protocol.RedisCommands;

/** The channels of one connection. */
final class RedissonChannels implements Channels {

    /** After this long without a confirmation the server is asked for the reason. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofMillis(250);

    /** How long a new connection may take to confirm all channels, by the number of connections in a row that did not. */
    private static final Backoff RECONNECT_TIMEOUTS = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(8));

    private final Server server;
    private final ConnectAttempt attempt;

    /** Whether the server has refused the last subscription as out of memory. Shared with later connections to it. */
    private final AtomicBoolean outOfMemory;

    private final ReconnectingConnection<RedisPubSubConnection> reconnecting;

    /** Guards the fields below. No thread blocks while it holds this lock. */
    private final ReentrantLock lock = new Mutex();

    private final Map<String, ChannelSubscription> channels = new HashMap<>();
    private int failedConfirmations;

    /** The subscriptions at one server. The attempt's target and timeout count for each. */
    static Subscriptions at(Server server, ConnectAttempt attempt) {
        AtomicBoolean outOfMemory = new AtomicBoolean();
        return new Subscriptions(attempt, opening -> new RedissonChannels(server, opening, outOfMemory));
    }

    /** Opens the connection. Blocks until the attempt's timeout at the longest. */
    private RedissonChannels(Server server, ConnectAttempt attempt, AtomicBoolean outOfMemory) {
        this.server = server;
        this.attempt = attempt;
        this.outOfMemory = outOfMemory;
        this.reconnecting =
                new ReconnectingConnection<>(server, RedisClient::connectPubSubAsync, this::subscribeAll, () -> {});
        reconnecting.open(attempt);
    }

    @Override
    public void add(Listener listener) {
        // Redisson logs two stack traces for each refusal on a pub/sub connection, and retries may go on for hours.
        if (outOfMemory.get()) {
            attempt.restarted().await(askElsewhere(listener.channel()), "cannot subscribe at " + attempt.target());
            outOfMemory.set(false);
        }
        lock.lock();
        try {
            ChannelSubscription subscription = channels.computeIfAbsent(listener.channel(), ChannelSubscription::new);
            subscription.add(listener);
            RedisPubSubConnection connection = reconnecting.current();
            if (connection != null) subscription.subscribeOn(connection);
            TimeSource.system().schedule(CONFIRMATION_TIMEOUT.toNanos(), () -> findRefusal(listener, subscription));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void remove(Listener listener) {
        lock.lock();
        try {
            ChannelSubscription subscription = channels.get(listener.channel());
            if (subscription == null || !subscription.remove(listener)) return;
            channels.remove(listener.channel());
            subscription.unsubscribe();
            TimeSource.system().schedule(8 * CONFIRMATION_TIMEOUT.toNanos(), subscription::closeIfStillSubscribed);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean isUp() {
        return reconnecting.current() != null;
    }

    @Override
    public void drop() {
        reconnecting.drop();
    }

    @Override
    public void close() {
        reconnecting.close();
    }

    /** Subscribes all channels on a new connection, which may replace a broken one. */
    private void subscribeAll(RedisPubSubConnection connection) {
        lock.lock();
        try {
            if (channels.isEmpty()) return;
            List<ChannelSubscription> requested = List.copyOf(channels.values());
            requested.forEach(subscription -> subscription.subscribeOn(connection));
            // The timeout grows, so that a slow server is not abandoned again and again just before it answers.
            long timeout = RECONNECT_TIMEOUTS.nanos(failedConfirmations++);
            TimeSource.system().schedule(timeout, () -> reconnectUnlessConfirmed(requested, connection));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Closes the connection, and so opens another, unless the server has confirmed all channels. A server that is
     * busy with a long script refuses subscriptions, and other clients take a client without a subscription for
     * crashed. The channels are not requested twice on one connection, because Redisson fails when it receives two
     * confirmations.
     */
    private void reconnectUnlessConfirmed(List<ChannelSubscription> requested, RedisPubSubConnection connection) {
        lock.lock();
        try {
            if (requested.stream()
                    .allMatch(subscription ->
                            !channels.containsValue(subscription) || subscription.isConfirmedOn(connection))) {
                failedConfirmations = 0;
                return;
            }
        } finally {
            lock.unlock();
        }
        connection.closeAsync();
    }

    /**
     * Finds out whether the server refuses a channel. Redisson only logs the refusal and keeps waiting; on a connection for commands
     * the same request gets the error as its reply. Redisson cannot open one to a busy server, which a {@code PING} reveals instead.
     */
    private void findRefusal(Listener listener, ChannelSubscription subscription) {
        if (!listener.isWaiting()) return;
        RedisPubSubConnection subscriber = reconnecting.current();
        try {
            if (subscriber != null)
                ask(subscriber, RedisCommands.PING).whenComplete((pong, failure) -> {
                    RuntimeException refusal = refusal(failure);
                    if (refusal != null && ErrorReply.defersSubscription(refusal)) listener.refused(refusal);
                });
            askElsewhere(listener.channel()).whenComplete((accepted, failure) -> {
                RuntimeException refusal = refusal(failure);
                if (refusal != null) {
                    outOfMemory.set(ErrorReply.isOutOfMemory(refusal));
                    listener.refused(refusal);
                } else if (failure == null && subscriber != null) {
                    // A refusal may have ended meanwhile.
                    TimeSource.system()
                            .schedule(
                                    RECONNECT_TIMEOUTS.nanos(0),
                                    () -> reconnectUnlessConfirmed(List.of(subscription), subscriber));
                }
            });
        } catch (RuntimeException e) {
            // The server cannot be asked. The subscription fails by its own timeout.
        }
    }

    /** Subscribes on a temporary connection for commands. */
    private CompletableFuture<Object> askElsewhere(String channel) {
        return server.locate()
                .thenCompose(RedisClient::connectAsync)
                .toCompletableFuture()
                .thenCompose(connection -> {
                    CompletableFuture<Object> answer =
                            ask(connection, new RedisCommand<>("SUBSCRIBE"), new ChannelName(channel));
                    TimeSource.system().schedule(attempt.timeout().toNanos(), () -> answer.cancel(false));
                    return answer.whenComplete((confirmed, failure) -> connection.closeAsync());
                });
    }

    private static @Nullable RuntimeException refusal(@Nullable Throwable failure) {
        String error = failure == null ? null : ServerErrorText.of(Futures.cause(failure));
        return error == null ? null : ServerErrors.classify(error);
    }

    private static <T> CompletableFuture<T> ask(RedisConnection connection, RedisCommand<T> command, Object... args) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        connection.send(new CommandData<>(answer, StringCodec.INSTANCE, command, args));
        return answer;
    }
}
