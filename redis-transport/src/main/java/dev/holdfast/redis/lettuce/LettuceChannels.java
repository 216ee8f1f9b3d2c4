package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.Subscriptions.Channels;
import dev.holdfast.redis.connection.Subscriptions.Listener;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.RedisPubSubListener;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * The channels of one connection: those that have listeners here, and those that the server has confirmed since the
 * connection was last opened. While the two differ, the missing requests are repeated.
 *
 * <p>Lettuce subscribes only once after a reconnect, and merely logs a refusal. A server that is busy with a long
 * script refuses subscriptions, and other clients take a client without a subscription for crashed.
 */
final class LettuceChannels extends RedisPubSubAdapter<String, String>
        implements Channels, RedisConnectionStateListener {

    /** How long the server may take to confirm before the request is repeated. */
    private static final long CONFIRMATION_TIMEOUT = Duration.ofMillis(500).toNanos();

    private static final CompletableFuture<?> NO_REQUEST = CompletableFuture.completedFuture(null);

    private final StatefulRedisPubSubConnection<String, String> connection;
    private final TimeSource time = TimeSource.system();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Set<String> confirmed = PinnedMap.newSet();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private volatile CompletableFuture<?> lastRequest = NO_REQUEST;

    LettuceChannels(StatefulRedisPubSubConnection<String, String> connection) {
        this.connection = connection;
        connection.addListener((RedisConnectionStateListener) this);
        connection.addListener((RedisPubSubListener<String, String>) this);
    }

    @Override
    public void add(Listener listener) {
        listeners.add(listener);
        connection.async().subscribe(listener.channel()).whenComplete((reply, failure) -> {
            if (failure != null) listener.refused(failure);
        });
    }

    @Override
    public void remove(Listener listener) {
        if (!listeners.remove(listener) || hasListener(listener.channel())) return;
        if (connection.isOpen()) connection.async().unsubscribe(listener.channel());
        scheduleCheck();
    }

    @Override
    public boolean isUp() {
        return connection.isOpen();
    }

    @Override
    public void drop() {
        Sockets.drop(connection);
    }

    @Override
    public void close() {
        Sockets.close(connection);
    }

    private boolean hasListener(String channel) {
        return listeners.stream().anyMatch(listener -> listener.channel().equals(channel));
    }

    // ---- events from the server, on the connection's event loop

    @Override
    public void onRedisConnected(RedisChannelHandler<?, ?> connection, SocketAddress server) {
        confirmed.clear();
        lastRequest = NO_REQUEST;
        scheduleCheck();
    }

    @Override
    public void subscribed(String channel, long count) {
        boolean newlyConfirmed = confirmed.add(channel);
        for (Listener each : listeners)
            if (each.channel().equals(channel) && (newlyConfirmed || each.isWaiting())) each.confirmed();
    }

    @Override
    public void unsubscribed(String channel, long count) {
        confirmed.remove(channel);
    }

    @Override
    public void message(String channel, String message) {
        for (Listener each : listeners) if (each.channel().equals(channel)) each.received(message);
    }

    // ---- repeats requests until the server has confirmed them

    private void scheduleCheck() {
        if (checkScheduled.compareAndSet(false, true)) time.schedule(CONFIRMATION_TIMEOUT, this::checkConfirmations);
    }

    private void checkConfirmations() {
        checkScheduled.set(false);
        // The next connection starts with a check of its own.
        if (!connection.isOpen()) return;
        String[] missing = listeners.stream()
                .map(Listener::channel)
                .filter(channel -> !confirmed.contains(channel))
                .distinct()
                .toArray(String[]::new);
        String[] unwanted =
                confirmed.stream().filter(channel -> !hasListener(channel)).toArray(String[]::new);
        if (missing.length + unwanted.length == 0) return;
        scheduleCheck();
        if (lastRequest.isDone()) lastRequest = request(missing, unwanted);
    }

    /** Requests each channel separately: an ACL that forbids one channel refuses the whole command. */
    private CompletableFuture<?> request(String[] missing, String[] unwanted) {
        return CompletableFuture.allOf(Stream.concat(
                        Stream.of(missing).map(channel -> connection.async().subscribe(channel)),
                        Stream.of(unwanted).map(channel -> connection.async().unsubscribe(channel)))
                .map(answer -> answer.toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }
}
