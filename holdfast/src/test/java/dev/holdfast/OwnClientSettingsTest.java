package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** What the application has set for its own client applies to the connections of the facade, too. */
@Tag("long")
class OwnClientSettingsTest {

    private static final String SETTINGS = "?clientName=shop&timeout=4s";

    private RedisServer server = RedisServer.start();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void nameAndTimeoutOfALettuceClient() {
        RedisClient client = RedisClient.create(server.uri() + SETTINGS);
        try {
            nameAndTimeoutApply(LettuceTransport.of(client));
        } finally {
            client.shutdown(Duration.ZERO, Duration.ZERO);
        }
    }

    /** Lettuce gives the connections of such a client no name, and neither does the library. */
    @Test
    void timeoutOfALettuceClientForClusters() {
        server.close();
        server = RedisServer.start("--cluster-enabled", "yes", "--cluster-config-file", "own-client-" + server.port());
        server.command("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        Awaitility.await().until(() -> server.command("CLUSTER", "INFO").contains("cluster_state:ok"));
        RedisClusterClient client = RedisClusterClient.create(server.uri() + SETTINGS);
        try {
            try (Holdfast holdfast = Holdfast.over(LettuceTransport.of(client))) {
                timeoutApplies(holdfast);
            }
            assertThat(client.connect().sync().ping()).isEqualTo("PONG");
        } finally {
            client.shutdown(Duration.ZERO, Duration.ZERO);
        }
    }

    @Test
    void nameAndTimeoutOfARedissonClient() {
        Config config = new Config();
        config.useSingleServer()
                .setAddress(server.uri())
                .setClientName("shop")
                .setTimeout(4_000)
                .setConnectionMinimumIdleSize(1);
        RedissonClient client = Redisson.create(config);
        try {
            nameAndTimeoutApply(RedissonTransport.of(client));
        } finally {
            client.shutdown();
        }
    }

    private void nameAndTimeoutApply(RedisTransport transport) {
        try (Holdfast holdfast = Holdfast.over(transport)) {
            holdfast.counter("a").increment();
            // The one that asks has no name.
            assertThat(server.command("CLIENT", "LIST").lines().filter(each -> !each.contains(" name=shop ")))
                    .hasSize(1);
            timeoutApplies(holdfast);
        }
    }

    private void timeoutApplies(Holdfast holdfast) {
        holdfast.counter("a").increment();
        server.freeze();
        assertThatThrownBy(() -> holdfast.counter("a").increment())
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("no answer within 4 s");
        server.thaw();
    }
}
