package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Futures;
import io.lettuce.core.protocol.CommandHandler;
import io.lettuce.core.protocol.ConnectionWatchdog;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.lettuce.core.resource.Delay;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reopens one connection of a {@link ManagedClient} whenever it breaks. It replaces Lettuce's {@link ConnectionWatchdog},
 * which logs on the event loop: a blocked appender would prevent the reconnect, and with it all renewals.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Each outcome is handled by the listener that is attached.
final class Reconnector extends ChannelInitializer<Channel> {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    private final Bootstrap bootstrap;
    private final ChannelHandler lettuceInitializer;
    private final Delay delay;

    /** Set after the first handshake. It is in no pipeline, but Lettuce still tells it when the connection is closed. */
    private volatile @Nullable ConnectionWatchdog watchdog;

    /** Unresolved, so that each attempt looks the host name up again. */
    private volatile @Nullable SocketAddress server;

    private Reconnector(Bootstrap bootstrap, Delay delay) {
        this.bootstrap = bootstrap;
        this.lettuceInitializer = bootstrap.config().handler();
        this.delay = delay;
    }

    /** Returns a customizer that gives each connection a reconnector, and each of its channels more handlers. */
    static NettyCustomizer installing(Delay delay, Consumer<Channel> addHandlers) {
        return new NettyCustomizer() {
            @Override
            public void afterBootstrapInitialized(Bootstrap bootstrap) {
                bootstrap.handler(new Reconnector(bootstrap, delay));
            }

            @Override
            public void afterChannelInitialized(Channel channel) {
                addHandlers.accept(channel);
            }
        };
    }

    @Override
    protected void initChannel(Channel channel) {
        channel.pipeline().addLast(lettuceInitializer);
        ConnectionWatchdog replaced = channel.pipeline().get(ConnectionWatchdog.class);
        RedisHandshakeHandler handshake = channel.pipeline().get(RedisHandshakeHandler.class);
        if (replaced == null || handshake == null) return;
        channel.pipeline().remove(replaced);
        channel.pipeline()
                .addBefore(channel.pipeline().context(CommandHandler.class).name(), null, new QuietIoErrors());
        if (watchdog != null) return;
        channel.pipeline().addLast(new RecordServer());
        handshake.channelInitialized().thenRun(() -> {
            watchdog = replaced;
            watch(channel);
        });
    }

    /** Reconnects when this channel, whose handshake is complete, closes. */
    private void watch(Channel channel) {
        channel.closeFuture().addListener(closed -> schedule(channel.eventLoop(), 1));
    }

    private String address() {
        return String.valueOf(server).replace("/<unresolved>", "");
    }

    private boolean isWanted() {
        ConnectionWatchdog known = watchdog;
        return known != null && known.isListenOnChannelInactive();
    }

    /** Stays on the old channel's thread. On another, its late channelInactive could mark the reopened connection as closed. */
    private void schedule(EventLoop loop, int attempt) {
        if (!isWanted()) return;
        try {
            long nanos = delay.createDelay(attempt).toNanos();
            loop.schedule(() -> reconnect(loop, attempt), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "not reconnecting to {0}: the client is shutting down", address());
        }
    }

    private void reconnect(EventLoop loop, int attempt) {
        if (!isWanted()) return;
        ChannelFuture opening = bootstrap.clone(loop).connect(server);
        opening.addListener(opened -> {
            if (opening.isSuccess()) awaitHandshake(opening.channel(), attempt);
            else failed(loop, attempt, opening.cause());
        });
    }

    private void awaitHandshake(Channel channel, int attempt) {
        // A closed channel has no handlers any more.
        RedisHandshakeHandler handshake = channel.pipeline().get(RedisHandshakeHandler.class);
        if (handshake == null) {
            failed(channel.eventLoop(), attempt, new ClosedChannelException());
            return;
        }
        handshake.channelInitialized().whenComplete((done, failure) -> {
            if (failure == null) {
                LOG.log(Level.INFO, "reconnected to {0}", address());
                watch(channel);
            } else {
                channel.close().addListener(closed -> failed(channel.eventLoop(), attempt, Futures.cause(failure)));
            }
        });
    }

    /** Logs the 1st, 2nd, 4th, 8th... failure in a row. */
    private void failed(EventLoop loop, int attempt, Throwable failure) {
        if (Integer.bitCount(attempt) == 1 && isWanted())
            LOG.log(Level.WARNING, "cannot reconnect to {0} (attempt {1}): {2}", address(), attempt, failure);
        schedule(loop, attempt + 1);
    }

    private final class RecordServer extends ChannelOutboundHandlerAdapter {

        @Override
        public void connect(
                ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            server = remote instanceof InetSocketAddress host
                    ? InetSocketAddress.createUnresolved(host.getHostString(), host.getPort())
                    : remote;
            context.connect(remote, local, promise);
        }
    }

    /**
     * Keeps I/O errors from Lettuce, which would log them on the event loop. Errors of the handshake pass, because they explain
     * a failed connect and are not logged.
     */
    private final class QuietIoErrors extends ChannelDuplexHandler {

        private boolean established;

        /** Lettuce holds this event back until the handshake is complete. */
        @Override
        public void channelActive(ChannelHandlerContext context) {
            established = true;
            context.fireChannelActive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (isBroken(cause)) {
                LOG.log(Level.INFO, "the connection to {0} broke: {1}", address(), cause);
                context.close();
            } else {
                context.fireExceptionCaught(cause);
            }
        }

        /** Lettuce handles all failed writes alike, but never logs a closed channel. */
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            context.write(message).addListener(written -> {
                if (written.isSuccess()) {
                    promise.trySuccess();
                } else if (isBroken(written.cause())) {
                    LOG.log(Level.DEBUG, "cannot write to {0}: {1}", address(), written.cause());
                    promise.tryFailure(new ClosedChannelException());
                } else {
                    promise.tryFailure(written.cause());
                }
            });
        }

        private boolean isBroken(Throwable cause) {
            return established && cause instanceof IOException;
        }
    }
}
