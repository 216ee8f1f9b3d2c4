package dev.holdfast.redis.lettuce;

import io.lettuce.core.resource.NettyCustomizer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.flush.FlushConsolidationHandler;

/**
 * Writes commands that are issued close together to the socket in one system call, and so in one packet.
 *
 * <p>No command is delayed: the event loop flushes as soon as it has finished the tasks it already had. The number of
 * commands in one flush is limited. Without a limit the server would receive the commands of many threads at once and
 * answer them at once, and server and client would take turns in waiting for each other.
 */
final class SharedFlushes implements NettyCustomizer {

    /**
     * Measured on loopback with one small script for each thread, compared with a flush for each command: 1.1 times the
     * throughput with 16 threads, 1.3 times with 64. With 2 the 64 threads gained nothing, with 8 the 16 threads did not, and
     * with 256 they lost a fifth.
     */
    static final int MAX_COMMANDS = 4;

    /** A command of so many bytes is about as much work as those. */
    static final int LARGE = 512;

    @Override
    public void afterChannelInitialized(Channel channel) {
        // Next to the socket, so that encrypted data is gathered as well.
        channel.pipeline().addFirst(new Flushes());
    }

    private static final class Flushes extends FlushConsolidationHandler {

        private boolean large;

        Flushes() {
            super(MAX_COMMANDS, true);
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
            large = message instanceof ByteBuf bytes && bytes.readableBytes() >= LARGE;
            super.write(context, message, promise);
        }

        @Override
        public void flush(ChannelHandlerContext context) throws Exception {
            if (large) context.flush();
            else super.flush(context);
        }
    }
}
