package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.redis.RedisFenceGate;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** The facade over a client that the application has, and without any. */
class OwnClientTest {

    private final RedisServer server = RedisServer.shared();

    @Test
    void aLettuceClientIsUsedAndStaysOpen() throws InterruptedException {
        RedisClient client = RedisClient.create(server.uri());
        try {
            useAll(LettuceTransport.of(client));
            try (StatefulRedisConnection<String, String> still = client.connect()) {
                assertThat(still.sync().ping()).isEqualTo("PONG");
            }
        } finally {
            client.shutdown();
        }
    }

    @Test
    void aRedissonClientIsUsedAndStaysOpen() throws InterruptedException {
        Config config = new Config();
        config.useSingleServer().setAddress(server.uri());
        RedissonClient client = Redisson.create(config);
        try {
            useAll(RedissonTransport.of(client));
            client.getBucket("own", StringCodec.INSTANCE).set("still open");
            assertThat(client.getBucket("own", StringCodec.INSTANCE).get()).isEqualTo("still open");
        } finally {
            client.shutdown();
        }
    }

    private void useAll(RedisTransport transport) throws InterruptedException {
        try (Holdfast own = Holdfast.over(transport);
                Holdfast other = Holdfast.connect(server.uri())) {
            try (LockLease lease = own.lock("own-client").acquire()) {
                assertThat(other.lock("own-client").tryAcquire()).isEmpty();
                RedisFenceGate gate = RedisFenceGate.over(own.transport());
                gate.admit("own-client", lease.fencingToken());
            }
            long before = other.counter("own-client").get();
            own.counter("own-client").increment();
            assertThat(other.counter("own-client").get()).isEqualTo(before + 1);
            own.latch("own-client", 1).countDown("it");
            assertThat(own.connectionStatus().connected()).isTrue();
        }
    }

    @Test
    void settingsOfTheConnectionAreRefusedWithTheReason() {
        RedisClient client = RedisClient.create(server.uri());
        try (LettuceTransport transport = LettuceTransport.of(client)) {
            Holdfast.Builder builder = Holdfast.builder(transport).patience(Duration.ofSeconds(5));
            assertThatThrownBy(() -> builder.commandTimeout(Duration.ofSeconds(1)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("commandTimeout belongs to the connection: set it where the given transport is made");
        } finally {
            client.shutdown();
        }
    }

    @Test
    void nothingIsNeededInMemory() throws InterruptedException {
        LeaseOptions options = LeaseOptions.defaults().withDuration(Duration.ofSeconds(20));
        try (Holdfast one = Holdfast.inMemory();
                Holdfast other = Holdfast.inMemory()) {
            LockLease lease = one.lock("a", options).acquire();
            assertThat(one.lock("a").tryAcquire()).isEmpty();
            assertThat(other.lock("a").tryAcquire()).isPresent();
            lease.close();
            assertThat(one.lock("a").tryAcquire()).isPresent();
            assertThat(one.counter("a").increment()).isEqualTo(1);
            assertThat(other.counter("a").get()).isZero();
            assertThat(one.ids("a").next()).isPositive();
            one.regional("a", "europe").add(2);
            other.regional("a", "asia").add(3);
            assertThat(one.regional("a", "europe")
                            .exchange(other.regional("a", "asia"))
                            .value())
                    .isEqualTo(5);
            one.barrier("a", 1).await("one");
            assertThat(one.connectionStatus().connected()).isTrue();
            assertThatThrownBy(one::transport).isInstanceOf(IllegalStateException.class);
        }
    }
}
