package dev.holdfast.redis.redisson;

import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.connection.Subscriptions.Listener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.redisson.client.ChannelName;
import org.redisson.client.RedisPubSubConnection;
import org.redisson.client.RedisPubSubListener;
import org.redisson.client.codec.StringCodec;
import org.redisson.client.protocol.pubsub.PubSubType;

/** One channel, its listeners, and the connection it is subscribed on. */
final class ChannelSubscription {

    private final ChannelName channel;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    /** Guarded by the lock of {@link RedissonChannels}. */
    private @Nullable ConnectionListener current;

    ChannelSubscription(String channel) {
        this.channel = new ChannelName(channel);
    }

    void add(Listener listener) {
        listeners.add(listener);
        if (current != null && current.confirmed) listener.confirmed();
    }

    /** Returns whether this was the last listener. */
    boolean remove(Listener listener) {
        return listeners.remove(listener) && listeners.isEmpty();
    }

    /** Subscribes the channel, once on each connection: Redisson does not expect two confirmations. */
    void subscribeOn(RedisPubSubConnection connection) {
        if (current != null && current.connection == connection) return;
        current = new ConnectionListener(connection);
        connection.addListener(channel, current);
        CompletableFuture<Void> refusal = new CompletableFuture<>();
        refusal.whenComplete((never, failure) -> {
            if (failure != null) refused(ServerErrorText.of(failure));
        });
        connection.subscribe(refusal, StringCodec.INSTANCE, channel);
    }

    /** Whether the channel is confirmed on this connection, or was subscribed on a later one. */
    boolean isConfirmedOn(RedisPubSubConnection connection) {
        return current == null || current.connection != connection || current.confirmed;
    }

    void unsubscribe() {
        if (current == null) return;
        current.unsubscribed = false;
        if (current.connection.isActive()) current.connection.unsubscribe(PubSubType.UNSUBSCRIBE, channel);
    }

    /**
     * Closes the connection if the server has not confirmed the end of the subscription; called some time after
     * {@link #unsubscribe}. A server that refused to end it keeps counting a receiver, which makes the client look
     * alive, until the connection is closed. A refused subscription must not cost the other channels their connection.
     */
    void closeIfStillSubscribed() {
        if (current == null) return;
        current.connection.removeListener(channel, current);
        if (current.confirmed && !current.unsubscribed && current.connection.isActive())
            current.connection.closeAsync();
    }

    private void refused(@Nullable String error) {
        if (error != null) listeners.forEach(listener -> listener.refused(ServerErrors.classify(error)));
    }

    /** Receives the events of the channel on one connection. Redisson calls it on the threads of its executor. */
    private final class ConnectionListener implements RedisPubSubListener<Object> {

        private final RedisPubSubConnection connection;
        private volatile boolean confirmed;
        private volatile boolean unsubscribed;

        ConnectionListener(RedisPubSubConnection connection) {
            this.connection = connection;
        }

        @Override
        public void onStatus(PubSubType type, CharSequence to) {
            if (type == PubSubType.UNSUBSCRIBE) unsubscribed = true;
            if (type != PubSubType.SUBSCRIBE) return;
            confirmed = true;
            listeners.forEach(Listener::confirmed);
        }

        @Override
        public void onMessage(CharSequence from, Object message) {
            listeners.forEach(listener -> listener.received(message.toString()));
        }
    }
}
