package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.resource.ClientResources;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** When commands are written to the socket. */
class SharedFlushesTest {

    private final EmbeddedChannel channel = new EmbeddedChannel();

    SharedFlushesTest() {
        new SharedFlushes().afterChannelInitialized(channel);
    }

    private void send(int commands) {
        for (int command = 0; command < commands; command++) channel.pipeline().writeAndFlush(command);
    }

    @Test
    void aFewCommandsAreFlushedTogetherWithoutWaitingForMore() {
        channel.pipeline().fireChannelRead("an answer");
        send(SharedFlushes.MAX_COMMANDS - 1);
        assertThat(channel.outboundMessages()).isEmpty();
        send(1);
        assertThat(channel.outboundMessages()).hasSize(SharedFlushes.MAX_COMMANDS);
    }

    @Test
    void aLargeCommandIsFlushedAtOnceWithThoseBeforeIt() {
        channel.pipeline().fireChannelRead("an answer");
        channel.pipeline().writeAndFlush(Unpooled.wrappedBuffer(new byte[SharedFlushes.LARGE - 1]));
        assertThat(channel.outboundMessages()).isEmpty();
        channel.pipeline().writeAndFlush(Unpooled.wrappedBuffer(new byte[SharedFlushes.LARGE]));
        assertThat(channel.outboundMessages()).hasSize(2);
    }

    @Test
    void aSingleCommandIsFlushedAfterTheEarlierTasks() {
        AtomicInteger atOnce = new AtomicInteger();
        channel.eventLoop().execute(() -> {
            send(1);
            atOnce.set(channel.outboundMessages().size());
        });
        channel.runPendingTasks();
        assertThat(atOnce).hasValue(0);
        assertThat(channel.outboundMessages()).hasSize(1);
    }

    @Test
    void commandsCausedByRepliesAreFlushedAfterReading() {
        channel.pipeline().fireChannelRead("an answer");
        send(1);
        assertThat(channel.outboundMessages()).isEmpty();
        channel.pipeline().fireChannelReadComplete();
        assertThat(channel.outboundMessages()).hasSize(1);
    }

    @Test
    void everyManagedClientSharesFlushes() {
        ClientResources resources = ManagedClient.resources().build();
        try {
            assertThat(resources.nettyCustomizer()).extracting("delegate").isInstanceOf(SharedFlushes.class);
        } finally {
            resources.shutdown(0, 0, TimeUnit.SECONDS);
        }
    }
}
