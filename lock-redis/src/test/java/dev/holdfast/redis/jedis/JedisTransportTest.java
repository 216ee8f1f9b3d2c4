package dev.holdfast.redis.jedis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.JedisClientConfig;

/** What is special about Jedis; the profile {@code jedis} runs all contracts over it. */
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class JedisTransportTest {

    private final RedisServer server = RedisServer.shared();

    @Test
    void theSettingsOfTheApplicationApplyWhereTheAddressSaysNothing() {
        var settings = DefaultJedisClientConfig.builder()
                .user("app")
                .password("app")
                .clientName("shop")
                .build();
        try (JedisTransport transport = JedisTransport.connect(server.uri(), settings)) {
            assertThat(transport.connectionStatus()).isNotNull();
            assertThat(server.command("CLIENT", "LIST")).contains("name=shop").contains("user=app");
        }
        try (JedisTransport transport = JedisTransport.connect(server.uri() + "?clientName=report", settings)) {
            assertThat(transport.server()).isNotNull();
            assertThat(server.command("CLIENT", "LIST")).contains("name=report").doesNotContain("name=shop");
        }
    }

    @Test
    void commandsOfManyThreadsGetTheirOwnAnswers() {
        try (JedisTransport transport = JedisTransport.connect(server.uri());
                Locks locks = Locks.builder(RedisLeaseStore.over(transport)).build()) {
            List<CompletableFuture<Boolean>> threads = IntStream.range(0, 16)
                    .mapToObj(
                            thread -> CompletableFuture.supplyAsync(() -> holdsOneHundredTimes(locks, "own-" + thread)))
                    .toList();
            assertThat(threads).allMatch(CompletableFuture::join);
        }
    }

    private static boolean holdsOneHundredTimes(Locks locks, String name) {
        long last = 0;
        for (int i = 0; i < 100; i++) {
            LockLease lease = locks.lock(name).tryAcquire().orElseThrow();
            if (!lease.name().equals(name) || lease.fencingToken() <= last) return false;
            last = lease.fencingToken();
            lease.close();
        }
        return true;
    }

    @Test
    void aSubscriptionGoesOnAfterTheConnectionBroke() throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        try (JedisTransport transport = JedisTransport.connect(server.uri())) {
            transport.subscribe("news", events::add, () -> events.add("resumed"));
            server.command("CLIENT", "KILL", "TYPE", "pubsub");
            assertThat(events.take()).isEqualTo("resumed");
            server.command("PUBLISH", "news", "hello");
            assertThat(events.take()).isEqualTo("hello");
        }
    }

    @Test
    @DisplayName("a reply for which there is no memory ends its connection, and no thread")
    void aReplyThatIsTooLargeEndsOnlyItsConnection() {
        try (FaultProxy proxy = new FaultProxy(server);
                JedisTransport transport = JedisTransport.connect(proxy.uri())) {
            // No JVM has an array of this size.
            for (String reply : List.of("*2147483647\r\n", "$2147483647\r\n")) {
                int before = proxy.accepted();
                proxy.inject(reply);
                Awaitility.await()
                        .until(() -> proxy.accepted() > before
                                && transport.connectionStatus().connected());
            }
        }
    }

    @Test
    @DisplayName("a server that reads nothing blocks neither those who write to it nor the timers of others")
    void largeWritesToAServerThatStandsStillBlockNobody() throws Exception {
        String large = "x".repeat(2_000_000);
        try (RedisServer still = RedisServer.start();
                JedisTransport transport = JedisTransport.connect(still.uri())) {
            Script script = Script.of("size", "return {#ARGV[1], ARGV[2]}");
            still.freeze();
            List<CompletableFuture<List<String>>> sent = IntStream.range(0, 10)
                    .mapToObj(i -> transport
                            .eval(script, List.of(), List.of(large, "1"))
                            .toCompletableFuture())
                    .toList();
            assertThat(sent).noneMatch(CompletableFuture::isDone);
            for (CompletableFuture<List<String>> each : sent)
                assertThatThrownBy(() -> each.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(HoldfastException.class);
            still.thaw();
        }
    }

    @Test
    void theTimeoutOfAnApplicationForBlockingCommandsDoesNotApply() {
        JedisClientConfig settings = DefaultJedisClientConfig.builder()
                .blockingSocketTimeoutMillis(20)
                .clientName("idle")
                .build();
        try (JedisTransport transport = JedisTransport.connect(server.uri(), settings)) {
            transport.subscribe("news", message -> {}, () -> {});
            List<String> before = connections("idle");
            Blocking.atMost(Duration.ofMillis(200), new CompletableFuture<>());
            assertThat(connections("idle")).isEqualTo(before).hasSize(2);
        }
    }

    private List<String> connections(String name) {
        return server.command("CLIENT", "LIST")
                .lines()
                .filter(line -> line.contains(" name=" + name + " "))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    @Test
    @DisplayName("a server that takes connections and refuses whatever is asked on them is not stormed")
    void reconnectsToAServerThatRefusesAreFew() {
        try (RedisServer refusing = RedisServer.start();
                JedisTransport transport = JedisTransport.connect(refusing.uri())) {
            transport.subscribe("news", message -> {}, () -> {});
            refusing.command("ACL", "SETUSER", "default", "resetchannels");
            Blocking.atMost(Duration.ofSeconds(1), new CompletableFuture<>());
            String received = refusing.command("INFO", "stats")
                    .lines()
                    .filter(line -> line.startsWith("total_connections_received:"))
                    .findFirst()
                    .orElseThrow();
            assertThat(Integer.parseInt(received.replaceAll("\\D", ""))).isLessThan(25);
        }
    }

    @Test
    void whatIsNoAddressIsRefused() {
        assertThatThrownBy(() -> JedisTransport.connect("http://localhost"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("redis://");
    }
}
