package dev.holdfast.redis.lettuce;

import io.lettuce.core.resource.DefaultEventLoopGroupProvider;
import io.lettuce.core.resource.Transports;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.EventExecutorGroup;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.ThreadFactory;

/** Event loops that {@linkplain Polling poll}. */
final class PollingEventLoops extends DefaultEventLoopGroupProvider {

    private final SelectStrategyFactory strategies;

    // The class that is extended has a deprecated ThreadFactoryProvider of its own.
    PollingEventLoops(
            int threads,
            io.lettuce.core.resource.ThreadFactoryProvider threadFactories,
            SelectStrategyFactory strategies) {
        super(threads, threadFactories);
        this.strategies = strategies;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty 4.1 has no others
    protected <T extends EventLoopGroup> EventExecutorGroup doCreateEventLoopGroup(
            Class<T> type, int threads, io.lettuce.core.resource.ThreadFactoryProvider threadFactories) {
        // Lettuce takes the native transport where it is on the class path.
        switch (Transports.socketChannelClass().getSimpleName()) {
            case "NioSocketChannel" -> {
                ThreadFactory factory = threadFactories.getThreadFactory("lettuce-nioEventLoop");
                return new NioEventLoopGroup(threads, factory, SelectorProvider.provider(), strategies);
            }
            case "EpollSocketChannel" -> {
                ThreadFactory factory = threadFactories.getThreadFactory("lettuce-epollEventLoop");
                return new EpollEventLoopGroup(threads, factory, strategies);
            }
            default -> {
                return super.doCreateEventLoopGroup(type, threads, threadFactories);
            }
        }
    }
}
