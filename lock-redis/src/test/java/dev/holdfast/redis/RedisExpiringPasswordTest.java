package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ExpiringPasswords;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.CredentialsResolver;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultRedisCredentials;

/** Passwords that expire, on a server that ends a connection when the one expires with which it logged in. */
@Timeout(60)
@Tag("long")
class RedisExpiringPasswordTest {

    private static final String INTERVAL = "holdfast.credentials.interval";
    private static final long MILLIS = 150;

    private final ExpiringPasswords server = new ExpiringPasswords(Duration.ofMillis(1500));

    private Runnable end = () -> {};

    @AfterEach
    void close() {
        end.run();
        server.close();
    }

    @BeforeAll
    static void askOften() {
        System.setProperty(INTERVAL, Long.toString(MILLIS));
    }

    @AfterAll
    static void askAsUsual() {
        System.clearProperty(INTERVAL);
    }

    @Test
    @DisplayName(
            "connections log in again before their password expires: a lock is held, and messages arrive, without a reconnect")
    void connectionsLogInAgain() throws Exception {
        try (RedisTransport transport = connect(server::current);
                Locks locks = Locks.on(RedisLeaseStore.over(transport))) {
            LockLease lease = locks.lock("job", LeaseOptions.defaults().withDuration(Duration.ofSeconds(4)))
                    .acquire();
            Semaphore messages = new Semaphore(0);
            AtomicInteger gaps = new AtomicInteger();
            transport.subscribe("news", message -> messages.release(), gaps::incrementAndGet);
            int connections = server.connections();
            List<String> ids = server.connectionIds();
            int passwords = server.issued();
            // Each is new after half the lifetime of the last.
            Awaitility.await().atMost(40, TimeUnit.SECONDS).until(() -> server.issued() >= passwords + 5);
            if (isRedisson3()) {
                // It sends AUTH while subscribed, which RESP2 forbids, and then closes the pub/sub connection.
                assertThat(server.connectionIds())
                        .filteredOn(ids::contains)
                        .as("the application's connection, and ours for commands")
                        .hasSize(2);
            } else {
                assertThat(server.connections()).as("connections").isEqualTo(connections);
            }
            assertThat(lease.isHeld()).isTrue();
            // By the older protocol a connection ends its subscriptions for a moment.
            boolean hasGaps = ClientLibrary.chosen() != ClientLibrary.LETTUCE;
            assertThat(gaps.get() > 0).as("gaps are told").isEqualTo(hasGaps);
            server.publish("news", "hello");
            Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> {
                // The last message may have fallen into a gap.
                if (hasGaps) server.publish("news", "hello");
                return messages.tryAcquire();
            });
            lease.close();
        }
    }

    @Test
    @DisplayName("new credentials that the server refuses are told, and the connection stays in use")
    void refusedCredentialsAreTold() {
        assumeTrue(ClientLibrary.chosen() != ClientLibrary.REDISSON, "Redisson closes the connection");
        AtomicReference<Supplier<Credentials>> source = new AtomicReference<>(server::current);
        try (Logs logs = Logs.of("");
                RedisTransport transport = connect(() -> source.get().get())) {
            int connections = server.connections();
            Credentials valid = server.current();
            source.set(() -> new Credentials(valid.user(), "canary-7f3a"));
            Awaitility.await()
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> logs.warnings().stream().anyMatch(each -> each.contains("WRONGPASS")));
            source.set(server::current);
            assertThat(transport
                            .eval(Script.of("ping", "return ARGV[1]"), List.of(), List.of("1"))
                            .toCompletableFuture()
                            .orTimeout(20, TimeUnit.SECONDS)
                            .join())
                    .containsExactly("1");
            assertThat(server.connections()).isEqualTo(connections);
            assertThat(logs.inFull()).noneMatch(each -> each.contains("canary-7f3a"));
        }
    }

    private static boolean isRedisson3() {
        return ClientLibrary.chosen() == ClientLibrary.REDISSON
                && System.getProperty("redisson.version", "").startsWith("3.");
    }

    @SuppressWarnings("deprecation") // Redisson 3 has these settings only for each kind of server
    private RedisTransport connect(Supplier<Credentials> source) {
        return switch (ClientLibrary.chosen()) {
            case LETTUCE ->
                LettuceTransport.builder(server.uri()).credentials(source).connect();
            case JEDIS ->
                JedisTransport.connect(
                        server.uri(),
                        DefaultJedisClientConfig.builder()
                                .credentialsProvider(() -> {
                                    Credentials now = source.get();
                                    return new DefaultRedisCredentials(now.user(), now.password());
                                })
                                .build());
            case REDISSON -> {
                Config config = ClientLibrary.config(server.uri());
                config.useSingleServer().setCredentialsResolver(new Resolver());
                RedissonClient client = Redisson.create(config);
                end = () -> ClientLibrary.end(client);
                yield RedissonTransport.of(client);
            }
        };
    }

    /** Redisson logs in again by itself, whenever its resolver says so. */
    private final class Resolver implements CredentialsResolver {

        @Override
        public CompletionStage<org.redisson.config.Credentials> resolve(InetSocketAddress address) {
            Credentials now = server.current();
            return CompletableFuture.completedFuture(new org.redisson.config.Credentials(now.user(), now.password()));
        }

        @Override
        public CompletionStage<Void> nextRenewal() {
            return new CompletableFuture<Void>().completeOnTimeout(null, MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
