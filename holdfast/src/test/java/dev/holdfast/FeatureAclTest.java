package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SecurityPage;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** {@link Holdfast#connect} with the lines of {@code docs/operate/security.md} for every client and for one feature. */
class FeatureAclTest {

    @AutoClose
    private final RedisServer server = RedisServer.start();

    @AutoClose
    private final Logs logs = Logs.of("dev.holdfast");

    private Holdfast connect(String feature, String namespace) {
        SecurityPage.allow(server, "app", "secret", List.of(feature), namespace.isEmpty() ? "" : namespace + ":");
        Holdfast.Builder builder = Holdfast.builder(server.uri("app", "secret"));
        return (namespace.isEmpty() ? builder : builder.namespace(namespace)).connect();
    }

    @Test
    void theLineOfEachFeatureIsEnoughToConnect() {
        for (String feature : SecurityPage.features())
            try (Holdfast holdfast = connect(feature, "")) {
                assertThat(holdfast.connectionStatus().connected()).as(feature).isTrue();
            }
        assertThat(logs.warnings()).isEmpty();
    }

    @Test
    void aClientCountsWithOnlyTheLineForCounters() {
        try (Holdfast holdfast = connect("counters", "")) {
            assertThat(holdfast.counter("runs").increment()).isOne();
        }
    }

    @Test
    void aClientInANamespaceLimitsWithOnlyTheLineForRateLimiters() {
        try (Holdfast holdfast = connect("rate limiters", "staging")) {
            assertThat(holdfast.rateLimiter("sms", RateLimit.perSecond(1))
                            .tryAcquire()
                            .admitted())
                    .isTrue();
        }
    }
}
