package dev.holdfast.redis.lettuce;

import io.lettuce.core.protocol.CommandHandler;
import io.lettuce.core.protocol.CommandWrapper;
import io.lettuce.core.protocol.RedisCommand;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/** Aborts a socket that is closed with a command in flight that must not run late, so that the kernel discards the command. */
final class AbortOnClose extends ChannelOutboundHandlerAdapter {

    private AbortOnClose() {}

    /** Next to the socket, where it also sees a close that the TLS handler starts. */
    static void addTo(Channel channel) {
        channel.pipeline().addFirst(new AbortOnClose());
    }

    /** Returns a customizer that adds this handler after an application's customizer has run. */
    static NettyCustomizer after(NettyCustomizer application) {
        return new NettyCustomizer() {
            @Override
            public void afterBootstrapInitialized(Bootstrap bootstrap) {
                application.afterBootstrapInitialized(bootstrap);
            }

            @Override
            public void afterChannelInitialized(Channel channel) {
                application.afterChannelInitialized(channel);
                addTo(channel);
            }
        };
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise is the caller's
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        try {
            CommandHandler commands = context.pipeline().get(CommandHandler.class);
            if (context.channel().isActive()
                    && commands != null
                    && commands.getStack().stream().anyMatch(AbortOnClose::mustNotRunLate))
                context.channel().config().setOption(ChannelOption.SO_LINGER, 0);
        } finally {
            context.close(promise);
        }
    }

    private static boolean mustNotRunLate(RedisCommand<?, ?, ?> command) {
        return CommandWrapper.unwrap(command) instanceof LettuceCommand own
                && !own.pending().mayRunLate();
    }
}
