package dev.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.DelayProxy;
import dev.holdfast.rig.LocalRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class DelayProxyTest {

    private static final Duration TRIP = Duration.ofMillis(3);

    @Test
    @DisplayName("no answer comes sooner than the round trip that was added, and what is sent arrives unchanged")
    void addsARoundTrip() throws Exception {
        try (LocalRedis server = LocalRedis.start()) {
            InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
            try (DelayProxy proxy = new DelayProxy(address, TRIP);
                    RedisClient client = RedisClient.create(proxy.uri())) {
                RedisCommands<String, String> redis = client.connect().sync();
                String large = "x".repeat(300_000);
                redis.set("large", large);
                assertThat(redis.get("large")).isEqualTo(large);
                for (int i = 0; i < 50; i++) {
                    long asked = System.nanoTime();
                    redis.ping();
                    assertThat(System.nanoTime() - asked).isGreaterThanOrEqualTo(TRIP.toNanos());
                }
            }
        }
    }
}
