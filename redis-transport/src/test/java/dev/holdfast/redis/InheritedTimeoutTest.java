package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Clients whose timeouts are longer than a lease. All client libraries run side by side, because each test takes seconds. */
@Tag("long")
@Timeout(90)
class InheritedTimeoutTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Script ECHO = Script.of("echo", "return {ARGV[1]}");

    private final RedisServer server = RedisServer.start();
    private final FaultProxy proxy = new FaultProxy(server);
    private final RedissonClient redisson = patientRedisson(proxy.uri());
    private final List<RedisTransport> transports = List.of(
            ClientLibrary.LETTUCE.connect(proxy.uri() + "/3?clientName=shop", MINUTE),
            ClientLibrary.JEDIS.connect(proxy.uri(), MINUTE),
            RedissonTransport.of(redisson));

    private static RedissonClient patientRedisson(String uri) {
        Config config = ClientLibrary.config(uri);
        config.useSingleServer().setTimeout(60_000).setConnectTimeout(60_000).setConnectionMinimumIdleSize(0);
        return Redisson.create(config);
    }

    @AfterEach
    void stop() {
        transports.forEach(RedisTransport::close);
        ClientLibrary.end(redisson);
        proxy.close();
        server.close();
    }

    private void assertAllReply() {
        List<CompletableFuture<List<String>>> calls = transports.stream()
                .map(each -> each.eval(ECHO, List.of(), List.of("here")).toCompletableFuture())
                .toList();
        assertThat(calls).allSatisfy(call -> assertThat(call.join()).containsExactly("here"));
    }

    @Test
    void aReconnectGivesUpAHungServerAndKeepsTheSettingsOfTheUri() {
        try (RedisServer hung = RedisServer.start()) {
            hung.command("CLIENT", "PAUSE", "90000");
            proxy.moveTo(hung);
            int accepted = proxy.accepted();
            proxy.cut(FaultProxy.Cut.FIN);
            Awaitility.await().until(() -> proxy.accepted() >= accepted + transports.size());
            proxy.moveTo(server);
            Awaitility.await().atMost(Duration.ofSeconds(45)).ignoreExceptions().untilAsserted(this::assertAllReply);
            assertThat(server.command("CLIENT", "LIST")).containsPattern("name=shop .* db=3 ");
        }
    }

    @Test
    void theProbeDoesNotOvertakeCallsThatWaitForPausedWrites() {
        int accepted = proxy.accepted();
        server.command("CLIENT", "PAUSE", "5000", "WRITE");
        assertAllReply();
        assertThat(proxy.accepted()).as("with the probes").isGreaterThan(accepted);
    }
}
