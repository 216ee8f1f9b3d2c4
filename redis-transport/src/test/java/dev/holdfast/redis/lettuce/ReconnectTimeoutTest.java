package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.protocol.RedisHandshakeHandler;
import io.lettuce.core.resource.ClientResources;
import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import io.netty.util.TimerTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The handshake timeouts over an application's client, as Lettuce schedules them on that client's timer. */
@Tag("long")
class ReconnectTimeoutTest {

    private static final Script ECHO = Script.of("echo", "return {ARGV[1]}");

    private final List<Long> handshakeSeconds = new CopyOnWriteArrayList<>();
    private final HashedWheelTimer timer = new HashedWheelTimer() {
        @Override
        public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
            if (task.getClass().getNestHost() == RedisHandshakeHandler.class)
                handshakeSeconds.add(unit.toSeconds(delay));
            return super.newTimeout(task, delay, unit);
        }
    };
    private final ClientResources resources =
            ClientResources.builder().timer(timer).build();

    @AfterEach
    void stop() throws Exception {
        resources.shutdown(0, 0, TimeUnit.SECONDS).get();
        timer.stop();
    }

    private static void awaitReply(RedisTransport transport) {
        await().atMost(Duration.ofSeconds(45))
                .ignoreExceptions()
                .until(() -> transport
                        .eval(ECHO, List.of("key"), List.of("here"))
                        .toCompletableFuture()
                        .join()
                        .contains("here"));
    }

    private void reconnect(RedisServer server, RedisTransport transport) {
        awaitReply(transport);
        handshakeSeconds.clear();
        server.command("CLIENT", "KILL", "TYPE", "pubsub");
        server.command("CLIENT", "KILL", "TYPE", "normal");
        awaitReply(transport);
    }

    @ParameterizedTest
    @CsvSource({"100ms, 1, 3", "2s, 2, 3", "5s, 1, 5", "2s, 7, 7", "60s, 3, 10", "2s, 30, 10", "0s, 3, 10"})
    void onlyAReconnectGetsTheShorterTimeout(String ofClient, int commandSeconds, long expected) {
        try (RedisServer server = RedisServer.start();
                RedisClient client = RedisClient.create(resources, server.uri() + "?timeout=" + ofClient);
                RedisTransport transport = LettuceTransport.of(client, Duration.ofSeconds(commandSeconds))) {
            transport.subscribe("news", message -> {}, () -> {});
            assertThat(handshakeSeconds).as("at startup").containsOnly(10L);
            reconnect(server, transport);
            await().untilAsserted(() ->
                    assertThat(handshakeSeconds).as("commands and pub/sub").containsSubsequence(expected, expected));
        }
    }

    @Test
    void aReconnectToAClusterNodeGetsTheShorterTimeout() {
        try (ClusterServers cluster = ClusterServers.start(3, 0);
                RedisClusterClient client = RedisClusterClient.create(
                        resources, cluster.primaryOf("key").uri() + "?timeout=6s");
                RedisTransport transport = LettuceTransport.of(client, Duration.ofSeconds(3))) {
            reconnect(cluster.primaryOf("key"), transport);
            assertThat(handshakeSeconds).contains(6L);
        }
    }

    @Test
    void aClientWithAVeryShortTimeoutReconnectsOverASlowLink() {
        try (RedisServer server = RedisServer.start();
                FaultProxy proxy = new FaultProxy(server);
                RedisClient client = RedisClient.create(resources, proxy.uri() + "?timeout=100ms");
                RedisTransport transport = LettuceTransport.of(client, Duration.ofSeconds(1))) {
            proxy.delayReplies(Duration.ofMillis(300));
            reconnect(server, transport);
            assertThat(handshakeSeconds).contains(3L);
        }
    }
}
