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
        AtomicInteger failures = new AtomicInteger();
        ClientResources resources = ManagedClient.resources()
                .nettyCustomizer(Reconnector.installing(
                        Delay.constant(Duration.ofMillis(10)),
                        channel -> channel.pipeline().addFirst(new BreakOn("SUBSCRIBE", failures))))
                .build();
        try (RedisServer server = RedisServer.start();
                RedisClient client = RedisClient.create(resources, server.uri())) {
            client.setOptions(ManagedClient.withRequiredOptions(ClientOptions.create()));
            var connection = client.connectPubSub();
            connection.sync().subscribe("first");
            whileTheLogIsBlocked(() -> {
                failures.set(2);
                var _ = connection.async().subscribe("second");
                Awaitility.await()
                        .atMost(Duration.ofSeconds(20))
                        .ignoreException(RedisException.class)
                        .until(() ->
                                failures.get() < 0 && connection.sync().ping().equals("PONG"));
            });
        } finally {
            resources.shutdown(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    @Test
    void aFailedWriteOfTheHandshakeKeepsItsCause() {
        ClientResources resources = ManagedClient.resources()
                .nettyCustomizer(Reconnector.installing(
                        Delay.constant(Duration.ofMillis(10)),
                        channel -> channel.pipeline().addFirst(new BreakOn("HELLO", new AtomicInteger(1)))))
                .build();
        try (RedisServer server = RedisServer.start();
                RedisClient client = RedisClient.create(resources, server.uri())) {
            assertThatThrownBy(client::connect).hasStackTraceContaining(BreakOn.MESSAGE);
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

    /** Fails writes of a command as Netty's native transport does. Lettuce is silent only about NIO's English messages. */
    private static final class BreakOn extends ChannelOutboundHandlerAdapter {

        static final String MESSAGE = "sendAddress(..) failed: Broken pipe";

        private final String command;
        private final AtomicInteger remaining;

        BreakOn(String command, AtomicInteger remaining) {
            this.command = command;
            this.remaining = remaining;
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (((ByteBuf) message).toString(StandardCharsets.UTF_8).contains(command)
                    && remaining.getAndDecrement() > 0) {
                ReferenceCountUtil.release(message);
                promise.setFailure(new IOException(MESSAGE));
                var _ = context.close();
            } else {
                var _ = context.write(message, promise);
            }
        }
    }
}
