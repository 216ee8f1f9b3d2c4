package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.FaultProxy.Cut;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
        Logger root = Logger.getLogger("");
        try (RedisServer server = RedisServer.start();
                FaultProxy proxy = new FaultProxy(server);
                RedisTransport transport = LettuceTransport.builder(proxy.uri())
                        .connectTimeout(Duration.ofSeconds(30))
                        .connect()) {
            root.addHandler(blockingAppender);
            try {
                for (int i = 1; i <= 2; i++) {
                    int cuts = i;
                    proxy.swallowNextReply(cut);
                    Awaitility.await()
                            .atMost(Duration.ofSeconds(20))
                            .until(() -> answers(transport) && proxy.swallowed() == cuts && answers(transport));
                }
                assertThat(loggingThreads).noneMatch(name -> name.startsWith("lettuce"));
            } finally {
                root.removeHandler(blockingAppender);
                unblocked.complete(true);
            }
        }
    }
}
