package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StartupLogTest {

    private final RedisServer server = RedisServer.shared();
    private final String address = server.host() + ":" + server.port();

    @AutoClose
    private final Logs logs = Logs.of("dev.holdfast");

    @ParameterizedTest
    @EnumSource(ClientLibrary.class)
    void oneLineHasTheStartOfTheIdAndTheSettings(ClientLibrary library) throws Exception {
        server.command("ACL", "SETUSER", "logged", "on", ">secret", "~*", "&*", "+@all");
        try (var client = library.open(server.uri("logged", "secret"));
                Holdfast holdfast =
                        Holdfast.builder(client.transport()).namespace("shop").connect()) {
            LockLease lease = holdfast.lock("job").acquire();
            String id = server.command("GET", "shop:holdfast:{job}:lock");
            lease.close();
            assertThat(lines())
                    .singleElement()
                    .asString()
                    .endsWith(": client " + id.substring(0, 6) + "… uses " + address
                            + ", namespace shop, grace period 3 s (default)");
        }
    }

    @Test
    void itShowsAnExplicitPeriodAndNoCredentials() {
        for (Duration period : List.of(Duration.ZERO, Duration.ofSeconds(10)))
            Holdfast.builder(server.restrictedUri())
                    .gracePeriod(period)
                    .connect()
                    .close();
        Holdfast.inMemory().close();
        assertThat(lines())
                .map(line -> line.substring(line.indexOf(" uses ")))
                .containsExactly(
                        " uses " + address + ", grace period none", " uses " + address + ", grace period 10 s");
    }

    @Test
    void itSaysThatTheGracePeriodIsOffWhereTheServerCannotBeIdentified() {
        server.command("ACL", "SETUSER", "blind", "on", ">secret", "~*", "&*", "+@all", "-info");
        Holdfast.connect(server.uri("blind", "secret")).close();
        assertThat(lines()).singleElement().asString().endsWith(", grace period off");
    }

    private List<String> lines() {
        return logs.messages().stream()
                .filter(line -> line.startsWith("Holdfast "))
                .toList();
    }
}
