package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.internal.DaemonThreads;
import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.ConnectionFuture;
import io.lettuce.core.RedisAsyncCommandsImpl;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisReactiveCommandsImpl;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.protocol.PushHandler;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.lettuce.core.pubsub.PubSubEndpoint;
import io.lettuce.core.pubsub.RedisPubSubAsyncCommandsImpl;
import io.lettuce.core.pubsub.RedisPubSubReactiveCommandsImpl;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnectionImpl;
import io.lettuce.core.pubsub.api.async.RedisPubSubAsyncCommands;
import io.lettuce.core.pubsub.api.sync.RedisPubSubCommands;
import io.lettuce.core.resource.ClientResources;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import java.lang.invoke.MethodHandles;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A Lettuce client that leaves out what this library does not use: a method for each command of Redis, and events for Java's
 * flight recorder. They take half of the time in which a new JVM connects.
 */
final class LeanClient extends RedisClient {

    LeanClient(ClientResources resources, RedisURI uri) {
        super(resources, uri);
    }

    /** Loads the largest classes of a connection on another thread, while the caller still prepares to connect. */
    static void loadClasses() {
        DaemonThreads.create("holdfast-connect", () -> {
                    try {
                        MethodHandles.lookup().ensureInitialized(Messages.class);
                    } catch (IllegalAccessException | LinkageError e) {
                        // The connection will say what is wrong.
                    }
                })
                .start();
    }

    @Override
    protected <K, V> StatefulRedisConnectionImpl<K, V> newStatefulRedisConnection(
            RedisChannelWriter writer, PushHandler pushHandler, RedisCodec<K, V> codec, Duration timeout) {
        return new Commands<>(writer, pushHandler, codec, timeout);
    }

    @Override
    protected <K, V> StatefulRedisPubSubConnectionImpl<K, V> newStatefulRedisPubSubConnection(
            PubSubEndpoint<K, V> endpoint, RedisChannelWriter writer, RedisCodec<K, V> codec, Duration timeout) {
        return new Messages<>(endpoint, writer, codec, timeout);
    }

    /** As Lettuce does it, but without the events. */
    @Override
    protected <K, V, T extends RedisChannelHandler<K, V>> ConnectionFuture<T> initializeChannelAsync(
            ConnectionBuilder settings) {
        CompletableFuture<SocketAddress> address = settings.socketAddress().toFuture();
        CompletableFuture<T> connected = address.thenCompose(server -> connect(settings, server))
                .thenApply(done -> {
                    @SuppressWarnings("unchecked") // The caller has put it there.
                    T connection = (T) settings.connection();
                    connection.registerCloseables(closeableResources, connection);
                    return connection;
                });
        return ConnectionFuture.from(address.isCompletedExceptionally() ? null : address.getNow(null), connected);
    }

    private CompletableFuture<Void> connect(ConnectionBuilder settings, SocketAddress server) {
        Bootstrap bootstrap = settings.bootstrap().handler(settings.build(server));
        getResources().nettyCustomizer().afterBootstrapInitialized(bootstrap);
        CompletableFuture<Void> ready = new CompletableFuture<>();
        ChannelFuture opening = bootstrap.connect(server);
        opening.addListener(opened -> {
            handshake(opening).whenComplete((done, failure) -> {
                if (failure == null) {
                    ready.complete(null);
                } else {
                    settings.endpoint().initialState();
                    ready.completeExceptionally(failure);
                }
            });
        });
        return ready;
    }

    private static CompletionStage<Void> handshake(ChannelFuture opened) {
        // Has the reason if the channel was closed because it could not be set up, as without a certificate.
        Throwable failure =
                opened.channel().attr(ConnectionBuilder.INIT_FAILURE).get();
        if (failure == null) failure = opened.cause();
        if (failure != null) return CompletableFuture.failedFuture(failure);
        // A closed channel has no handlers any more.
        RedisHandshakeHandler handshake = opened.channel().pipeline().get(RedisHandshakeHandler.class);
        return handshake != null
                ? handshake.channelInitialized()
                : CompletableFuture.failedFuture(new ClosedChannelException());
    }

    private static final class Commands<K, V> extends StatefulRedisConnectionImpl<K, V> {

        Commands(RedisChannelWriter writer, PushHandler pushHandler, RedisCodec<K, V> codec, Duration timeout) {
            super(writer, pushHandler, codec, timeout);
        }

        @Override
        protected @Nullable RedisCommands<K, V> newRedisSyncCommandsImpl() {
            return null;
        }

        @Override
        protected @Nullable RedisAsyncCommandsImpl<K, V> newRedisAsyncCommandsImpl() {
            return null;
        }

        @Override
        @SuppressWarnings("deprecation") // it may go with a later Lettuce
        protected @Nullable RedisReactiveCommandsImpl<K, V> newRedisReactiveCommandsImpl() {
            return null;
        }

        /** For Lettuce itself. */
        @Override
        public RedisAsyncCommands<K, V> async() {
            return super.newRedisAsyncCommandsImpl();
        }
    }

    private static final class Messages<K, V> extends StatefulRedisPubSubConnectionImpl<K, V> {

        Messages(PubSubEndpoint<K, V> endpoint, RedisChannelWriter writer, RedisCodec<K, V> codec, Duration timeout) {
            super(endpoint, writer, codec, timeout);
        }

        @Override
        protected @Nullable RedisPubSubCommands<K, V> newRedisSyncCommandsImpl() {
            return null;
        }

        @Override
        protected @Nullable RedisPubSubAsyncCommandsImpl<K, V> newRedisAsyncCommandsImpl() {
            return null;
        }

        @Override
        @SuppressWarnings("deprecation") // it may go with a later Lettuce
        protected @Nullable RedisPubSubReactiveCommandsImpl<K, V> newRedisReactiveCommandsImpl() {
            return null;
        }

        /** To subscribe; also for Lettuce itself, after a reconnect. */
        @Override
        public RedisPubSubAsyncCommands<K, V> async() {
            return super.newRedisAsyncCommandsImpl();
        }
    }
}
