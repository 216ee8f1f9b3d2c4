package dev.holdfast.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SecurityPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProductionPageTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "production/redis.conf",
                "production/replica.conf",
                "production/sentinel.conf",
                "src/main/resources/application-production.properties"
            })
    void thePageLinksTheFileThatIsTested(String file) throws IOException {
        assertThat(Files.readString(Path.of("../../docs/operate/production.md")))
                .contains("](../../examples/spring/" + file + ")");
    }

    @Test
    void theProfileHasTheSettingsThatThePageNames() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/main/resources/application-production.properties")))
                .contains("holdfast.namespace=production", "holdfast.grace-period=10s", "holdfast.lease=45s");
        assertThat(Files.readString(Path.of("../../docs/operate/production.md")))
                .containsIgnoringWhitespaces(
                        "the namespace `production`, a grace period of 10 s, and a lease duration of 45 s");
    }

    @Test
    void theUserMayRunTheCommandsOfEveryFeature() throws IOException {
        List<String> rules = rules("shop");
        for (String feature : SecurityPage.features())
            for (String command : SecurityPage.commands(feature))
                assertThat(rules).as(feature).contains("+" + command);
    }

    /** Without these, Valkey 9 replies OK to {@code SENTINEL FAILOVER name COORDINATED}, and does nothing. */
    @Test
    void sentinelMayRunACoordinatedFailover() throws IOException {
        assertThat(rules("sentinel")).contains("+failover", "+client|pause", "+client|unpause");
    }

    /** On Redis 6.2 a new user has all channels, and a server that refuses a rule of its file does not start. */
    @ParameterizedTest
    @ValueSource(strings = {"operator", "replica", "sentinel", "shop"})
    void aUserIsValidWithTheDefaultsOfRedisSix(String user) throws IOException {
        try (RedisServer server = RedisServer.start("--acl-pubsub-default", "allchannels")) {
            Stream<String> command = Stream.concat(
                    Stream.of("ACL", "SETUSER"), rules(user).stream().skip(1));
            assertThat(server.command(command.toArray(String[]::new))).isEqualTo("OK");
        }
    }

    private static List<String> rules(String user) throws IOException {
        return Files.readAllLines(Path.of("production/redis.conf")).stream()
                .filter(line -> line.startsWith("user " + user + " "))
                .flatMap(line -> List.of(line.split(" ")).stream())
                .toList();
    }
}
