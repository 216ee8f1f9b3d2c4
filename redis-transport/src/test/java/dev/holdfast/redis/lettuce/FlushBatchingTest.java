package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The handlers of a managed client, on an event loop whose backlog the test builds up while the loop is blocked. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class FlushBatchingTest {

    private final RedisServer server = RedisServer.start();
    private final ClientResources managed = ManagedClient.resources().build();
    private final CompletableFuture<Channel> channel = new CompletableFuture<>();

    /** The number of commands in each write to the socket. */
    private final List<Integer> batches = new CopyOnWriteArrayList<>();

    private final ClientResources observed = managed.mutate()
            .nettyCustomizer(new NettyCustomizer() {
                @Override
                public void afterChannelInitialized(Channel initialized) {
                    managed.nettyCustomizer().afterChannelInitialized(initialized);
                    initialized.pipeline().addFirst(new RecordBatches());
                    channel.complete(initialized);
                }
            })
            .build();
    private final RedisClient client = RedisClient.create(observed, server.uri());
    private final RedisAsyncCommands<String, String> redis = client.connect().async();
    private final List<CompletableFuture<Long>> replies = new ArrayList<>();

    @AfterEach
    void close() {
        client.shutdown(0, 0, TimeUnit.SECONDS);
        observed.shutdown(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        managed.shutdown(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        server.close();
    }

    @Test
    void aBurstIsWrittenInBatchesAndInOrder() {
        int burst = 3 * FlushBatching.BATCH + FlushBatching.BACKLOG;
        whileBlocked(() -> increment(burst));

        assertAnswered(burst);
        assertThat(batches).startsWith(FlushBatching.BATCH, FlushBatching.BATCH, FlushBatching.BATCH);
    }

    @Test
    void aFewCommandsAreWrittenOneByOne() {
        whileBlocked(() -> increment(3));

        assertAnswered(3);
        assertThat(batches).containsExactly(1, 1, 1);
    }

    @Test
    void aDeferredCommandIsWrittenThoughNoOtherFollows() {
        whileBlocked(() -> {
            increment(2);
            queueOtherWork();
        });

        assertAnswered(2);
        assertThat(batches).containsExactly(2);
    }

    @Test
    void aDeferredCommandIsWrittenBeforeTheSocketCloses() {
        whileBlocked(() -> {
            increment(2);
            var _ = channel.join().close();
            queueOtherWork();
        });

        channel.join().closeFuture().syncUninterruptibly();
        assertThat(batches).startsWith(2);
    }

    private void whileBlocked(Runnable queueing) {
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        channel.join().eventLoop().execute(() -> {
            batches.clear();
            blocked.complete(true);
            assertThat(resumed.join()).isTrue();
        });
        assertThat(blocked.join()).isTrue();
        try {
            queueing.run();
        } finally {
            resumed.complete(true);
        }
    }

    private void increment(int times) {
        for (int i = 0; i < times; i++) replies.add(redis.incr("n").toCompletableFuture());
    }

    /** Such as the commands of another connection on the same event loop. */
    private void queueOtherWork() {
        for (int i = 0; i < FlushBatching.BACKLOG; i++)
            channel.join().eventLoop().execute(() -> {});
    }

    private void assertAnswered(int commands) {
        assertThat(replies.stream().map(CompletableFuture::join))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, commands).boxed().toList());
    }

    private final class RecordBatches extends ChannelOutboundHandlerAdapter {

        private int unflushed;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
            unflushed++;
            super.write(context, message, promise);
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            if (unflushed > 0) batches.add(unflushed);
            unflushed = 0;
            context.flush();
        }
    }
}
