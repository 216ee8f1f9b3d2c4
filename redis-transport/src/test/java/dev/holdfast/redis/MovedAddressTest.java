package dev.holdfast.redis;

import static dev.holdfast.redis.testing.Stages.join;
import static dev.holdfast.redis.testing.Stages.outcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.testing.AnyClient;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.VanishingHost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A holder behind an address whose host vanishes, over each client. {@code OverlappingAttemptsTest} checks the times. */
@Timeout(120)
@Tag("long")
class MovedAddressTest {

    private static final Script RENEWAL =
            Script.of("renewal", "return {ARGV[1]}").asRenewal();

    private final AtomicInteger reconnects = new AtomicInteger();

    @AutoClose
    private final VanishingHost host = new VanishingHost(RedisServer.shared().address());

    private RedisTransport holder(AnyClient client) {
        RedisTransport transport = client.connect(host.uri(), Duration.ofSeconds(2));
        LeaseHolder holder = new LeaseHolder() {
            @Override
            public boolean holds(Predicate<String> names) {
                return true;
            }

            @Override
            public void reconnected() {
                reconnects.incrementAndGet();
            }
        };
        transport.subscribe("holder", message -> {}, holder.onResumed(() -> {}));
        join(renew(transport));
        return transport;
    }

    private static CompletionStage<List<String>> renew(RedisTransport transport) {
        return transport.eval(RENEWAL, List.of(), List.of("1"));
    }

    @ParameterizedTest
    @EnumSource
    void aFurtherProbeFindsTheNewHostWhileTheFirstStillWaits(AnyClient client) {
        try (RedisTransport transport = holder(client)) {
            host.vanish();
            CompletionStage<?> renewal = renew(transport);
            await("the connection and two probes to wait").until(() -> host.waiting() >= 3);
            assertThat(renewal).isNotDone();
            host.moveAddress();
            assertThat(outcome(renewal)).hasMessageContaining("silent");
            await().until(() -> outcome(renew(transport)) == null);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNewConnectionOvertakesAReconnectToTheVanishedHost(AnyClient client) throws IOException {
        try (RedisTransport transport = holder(client);
                Logs logs = Logs.of("dev.holdfast.redis")) {
            int before = host.accepted();
            host.crash();
            // Two reconnects, for commands and for pub/sub, and the first attempt beside them.
            await().until(() -> host.accepted() >= before + (client == AnyClient.REDISSON ? 4 : 3));
            host.moveAddress();
            await().until(() -> transport.connectionStatus().connected());
            assertThat(join(renew(transport))).containsExactly("1");
            assertThat(reconnects).hasPositiveValue();
            await().until(() -> logs.messages().stream().anyMatch(line -> line.contains("overtaken")));

            // The new connection reconnects by itself, too.
            reconnects.set(0);
            transport.reset();
            await().until(() -> reconnects.get() > 0 && outcome(renew(transport)) == null);
        }
    }
}
