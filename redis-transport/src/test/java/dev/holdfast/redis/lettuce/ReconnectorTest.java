package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.FaultProxy.Cut;
import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
@Tag("long")
class ReconnectorTest {

    private static final Script PING = Script.of("ping", "return {'pong'}");

    /** As Netty's native transport words it. Lettuce is silent only about the English messages of NIO. */
    private static final String BROKEN_PIPE = "sendAddress(..) failed: Broken pipe";

    private final AtomicInteger writesToFail = new AtomicInteger();
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final Set<String> loggingThreads = ConcurrentHashMap.newKeySet();

    private final Handler blockingAppender = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            loggingThreads.add(Thread.currentThread().getName());
            assertThat(unblocked.join()).isTrue();
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private static boolean answers(RedisTransport transport) {
        return transport
                .eval(PING, List.of(), List.of())
                .handle((reply, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    private static void close(Channel channel) {
        var _ = channel.close();
    }

    private static Thread eventLoopOf(RedisTransport transport) {
        return CompletableFuture.supplyAsync(
                        Thread::currentThread, transport.writer().orElseThrow())
                .join();
    }

    /** On another thread, the old channel's last event could follow the handshake, and mark the connection as closed for good. */
    @Test
    void aConnectionIsReopenedOnItsOwnEventLoop() {
        try (RedisServer server = RedisServer.start();
                RedisTransport transport = LettuceTransport.connect(server.uri())) {
            assertThat(answers(transport)).isTrue();
            Thread first = eventLoopOf(transport);
            for (int i = 0; i < 3; i++) {
                // Netty assigns its loops in turn. With two of them, only another connection changes whose turn it is.
                if (i == 1) transport.subscribe("channel", message -> {}, () -> {});
                server.command("CLIENT", "KILL", "TYPE", "normal");
                Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> answers(transport));
                assertThat(eventLoopOf(transport)).isSameAs(first);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Cut.class)
    void aConnectionComesBackWhileTheLogIsBlocked(Cut cut) {
        try (RedisServer server = RedisServer.start();
                FaultProxy proxy = new FaultProxy(server);
                RedisTransport transport = LettuceTransport.builder(proxy.uri())
                        .connectTimeout(Duration.ofSeconds(30))
                        .connect()) {
            whileTheLogIsBlocked(() -> {
                for (int i = 1; i <= 2; i++) {
                    int cuts = i;
                    proxy.swallowNextReply(cut);
                    Awaitility.await()
                            .atMost(Duration.ofSeconds(20))
                            .until(() -> answers(transport) && proxy.swallowed() == cuts && answers(transport));
                }
            });
        }
    }

    /** The second failure hits the command that restores the subscription, which is the first one after the handshake. */
    @Test
    void aConnectionComesBackAfterFailedWritesWhileTheLogIsBlocked() {
        withFailingWrites("SUBSCRIBE", ReconnectorTest::close, client -> {
            var connection = client.connectPubSub();
            connection.sync().subscribe("first");
            whileTheLogIsBlocked(() -> {
                writesToFail.set(2);
                var _ = connection.async().subscribe("second");
                Awaitility.await()
                        .atMost(Duration.ofSeconds(20))
                        .ignoreException(RedisException.class)
                        .until(() -> writesToFail.get() < 0
                                && connection.sync().ping().equals("PONG"));
            });
        });
    }

    /** The channel stays open, because closing it would end the command too. */
    @Test
    void aCommandWhoseWriteHasFailedDoesNotWaitForAReply() {
        withFailingWrites("ECHO", _ -> {}, client -> {
            writesToFail.set(1);
            var reply = client.connect().async().echo("lost");
            Awaitility.await().atMost(Duration.ofSeconds(20)).until(reply::isDone);
            assertThat(writesToFail.get()).isNotPositive();
        });
    }

    @Test
    void aFailedWriteOfTheHandshakeKeepsItsCause() {
        writesToFail.set(1);
        withFailingWrites(
                "HELLO",
                ReconnectorTest::close,
                client -> assertThatThrownBy(client::connect).hasStackTraceContaining(BROKEN_PIPE));
    }

    private void withFailingWrites(String command, Consumer<Channel> afterFailure, Consumer<RedisClient> body) {
        ClientResources resources = ManagedClient.resources()
                .nettyCustomizer(Reconnector.installing(
                        Delay.constant(Duration.ofMillis(10)),
                        channel -> channel.pipeline().addFirst(new FailWrites(command, afterFailure))))
                .build();
        try (RedisServer server = RedisServer.start();
                RedisClient client = RedisClient.create(resources, server.uri())) {
            client.setOptions(ManagedClient.withRequiredOptions(ClientOptions.create()));
            body.accept(client);
        } finally {
            resources.shutdown(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    private void whileTheLogIsBlocked(Runnable body) {
        Logger root = Logger.getLogger("");
        root.addHandler(blockingAppender);
        try {
            body.run();
            assertThat(loggingThreads).noneMatch(name -> name.startsWith("lettuce"));
        } finally {
            root.removeHandler(blockingAppender);
            unblocked.complete(true);
        }
    }

    private final class FailWrites extends ChannelOutboundHandlerAdapter {

        private final String command;
        private final Consumer<Channel> afterFailure;

        FailWrites(String command, Consumer<Channel> afterFailure) {
            this.command = command;
            this.afterFailure = afterFailure;
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (((ByteBuf) message).toString(StandardCharsets.UTF_8).contains(command)
                    && writesToFail.getAndDecrement() > 0) {
                ReferenceCountUtil.release(message);
                promise.setFailure(new IOException(BROKEN_PIPE));
                afterFailure.accept(context.channel());
            } else {
                var _ = context.write(message, promise);
            }
        }
    }
}
