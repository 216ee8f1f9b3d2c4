package dev.holdfast.redis.lettuce;

import dev.holdfast.redis.connection.ServerProbe;
import io.lettuce.core.protocol.CommandHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Falls back to RESP2 if the server refuses HELLO, the first command of each connection. Lettuce does so by itself if
 * the error is {@code NOPROTO}, or {@code ERR} with "unknown" in it. Proxies and managed services have error texts of
 * their own; this handler turns them into {@code NOPROTO}.
 */
final class HelloFallback {

    private static final byte[] NO_PROTOCOL = "-NOPROTO ".getBytes(StandardCharsets.US_ASCII);

    private HelloFallback() {}

    static void addTo(Channel channel) {
        // Sees the decrypted bytes.
        String reader = channel.pipeline().context(CommandHandler.class).name();
        channel.pipeline().addBefore(reader, null, new FirstReply());
    }

    /** Inspects the first reply, and then removes itself from the pipeline. */
    private static final class FirstReply extends ChannelInboundHandlerAdapter {

        private @Nullable ByteBuf partialLine;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf before = partialLine;
            ByteBuf bytes = before == null ? (ByteBuf) message : Unpooled.wrappedBuffer(before, (ByteBuf) message);
            int end = bytes.indexOf(bytes.readerIndex(), bytes.writerIndex(), (byte) '\n');
            boolean error = bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == '-';
            if (!bytes.isReadable() || error && end < 0) {
                partialLine = bytes;
                return;
            }
            partialLine = null;
            context.fireChannelRead(error && worksWithoutHello(bytes, end) ? withoutProtocol(bytes) : bytes);
            context.pipeline().remove(this);
        }

        private static boolean worksWithoutHello(ByteBuf bytes, int end) {
            int begin = bytes.readerIndex() + 1;
            return ServerProbe.worksWithoutHello(
                    bytes.toString(begin, end - begin, StandardCharsets.UTF_8).strip());
        }

        private static ByteBuf withoutProtocol(ByteBuf error) {
            return Unpooled.wrappedBuffer(Unpooled.wrappedBuffer(NO_PROTOCOL), error.skipBytes(1));
        }

        /** The connection may close in the middle of a line. */
        @Override
        public void channelInactive(ChannelHandlerContext context) {
            ByteBuf rest = partialLine;
            partialLine = null;
            if (rest != null) rest.release();
            context.fireChannelInactive();
        }
    }
}
