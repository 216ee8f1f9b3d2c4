package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.redis.NamespacedTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.Monitor;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SecurityPage;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two environments on one server: no feature uses a key outside its namespace. */
@Timeout(60)
@Tag("long")
class RedisCounterNamespaceTest {

    private final RedisServer server = RedisServer.shared();

    static List<String> features() {
        return NounTour.NOUNS;
    }

    @ParameterizedTest
    @DisplayName("Rights with the namespace before each pattern cover all of a feature there, and nothing elsewhere")
    @MethodSource("features")
    void aFeatureUsesKeysOfItsNamespaceOnly(String feature) {
        SecurityPage.allow(server, "staged", "secret", List.of(feature), "staging:");
        try (RedisTransport transport = ClientLibrary.chosen()
                        .shared(server.uri("staged", "secret"))
                        .transport();
                Monitor monitor = new Monitor(server)) {
            new NounTour(server, "staging:")
                    .use(NamespacedTransport.in("staging").apply(transport), feature);
            assertThat(server.command("KEYS", "*").lines()).allMatch(key -> key.startsWith("staging:holdfast:"));
            assertThat(monitor.commands())
                    .anyMatch(command -> command.contains("staging:holdfast:"))
                    .noneMatch(
                            command -> command.replace("staging:holdfast:", "").contains("holdfast:"));

            assertThatThrownBy(() -> new NounTour(server).use(transport, feature))
                    .hasMessageContaining("NOPERM");
            RedisTransport other = NamespacedTransport.in("staging2").apply(transport);
            assertThatThrownBy(() -> new NounTour(server, "staging2:").use(other, feature))
                    .hasMessageContaining("NOPERM");
        }
    }
}
