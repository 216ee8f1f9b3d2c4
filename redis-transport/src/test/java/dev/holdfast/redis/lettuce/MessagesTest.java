package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.protocol.ProtocolVersion;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Messages have a connection of their own, also where the protocol allows one for both. */
@Timeout(120)
@SuppressWarnings("try") // subscriptions that only have to be there
@Tag("long")
class MessagesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Script TELL =
            Script.of("tell", "redis.call('PUBLISH', 'news', ARGV[1]) return {'told ' .. ARGV[1]}");

    private static final Script LARGE = Script.of("large", "return {string.rep('x', 1000000)}");

    private final RedisServer server = RedisServer.start();
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @AfterEach
    void stop() {
        server.close();
    }

    private long connections() {
        return server.command("CLIENT", "LIST")
                .lines()
                .filter(line -> !line.contains("cmd=client"))
                .count();
    }

    private RedisTransport connect() {
        return LettuceTransport.builder(server.uri())
                .connectTimeout(PATIENCE)
                .commandTimeout(PATIENCE)
                .connect();
    }

    private static List<String> tell(RedisTransport transport, String news) {
        return transport
                .eval(TELL, List.of(), List.of(news))
                .toCompletableFuture()
                .join();
    }

    @ParameterizedTest
    @EnumSource(
            value = ProtocolVersion.class,
            names = {"RESP2", "RESP3"})
    void allArriveInTheirOrder(ProtocolVersion protocol) throws InterruptedException {
        RedisClient client = RedisClient.create(server.uri());
        client.setOptions(ClientOptions.builder().protocolVersion(protocol).build());
        try (RedisTransport transport = LettuceTransport.of(client);
                Subscription subscription = transport.subscribe("news", received::add, () -> {})) {
            for (int i = 0; i < 1_000; i++) assertThat(tell(transport, "" + i)).containsExactly("told " + i);
            for (int i = 0; i < 1_000; i++)
                assertThat(received.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .isEqualTo("" + i);
            assertThat(connections()).isEqualTo(2);
        } finally {
            client.shutdown();
        }
    }

    /** A server cuts a connection with subscriptions off when few replies wait there that are not read yet. */
    @Test
    void largeRepliesDoNotEndTheConnection() throws InterruptedException {
        server.config("client-output-buffer-limit", "pubsub 1500000 0 0");
        try (RedisTransport transport = connect();
                Subscription subscription = transport.subscribe("news", received::add, () -> {})) {
            List<CompletionStage<List<String>>> replies = IntStream.range(0, 20)
                    .mapToObj(i -> transport.eval(LARGE, List.of(), List.of()))
                    .toList();
            for (CompletionStage<List<String>> reply : replies)
                assertThat(reply.toCompletableFuture().join().get(0)).hasSize(1_000_000);
            tell(transport, "still there");
            assertThat(received.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("still there");
        }
    }

    @Test
    void continueAfterAReconnect() {
        BlockingQueue<String> resumed = new LinkedBlockingQueue<>();
        try (RedisTransport transport = connect();
                Subscription subscription = transport.subscribe("news", received::add, () -> resumed.add("again"))) {
            server.command("CLIENT", "KILL", "TYPE", "pubsub");
            Awaitility.await().atMost(PATIENCE).until(() -> !resumed.isEmpty());
            assertThat(tell(transport, "back")).containsExactly("told back");
            Awaitility.await().atMost(PATIENCE).until(() -> received.contains("back"));
        }
    }

    @Test
    void endWithTheSubscription() {
        try (RedisTransport transport = connect()) {
            transport.subscribe("news", received::add, () -> {}).close();
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> server.command("PUBSUB", "NUMSUB", "news").contains("0"));
            assertThat(tell(transport, "late")).containsExactly("told late");
            assertThat(received).isEmpty();
        }
    }
}
