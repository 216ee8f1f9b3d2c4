package dev.holdfast.redis.redisson;

import static dev.holdfast.redis.testing.Stages.join;
import static dev.holdfast.redis.testing.Stages.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.testing.Authority;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.NamedSentinels;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.connection.SentinelConnectionManager;

/** Over Redisson, each server and each Sentinel is verified by its own name. */
@Tag("long")
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SentinelCertificatesTest {

    private static final Script WRITE = Script.of("write", "return {redis.call('INCR', KEYS[1])}");

    private static NamedSentinels servers;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        servers = new NamedSentinels(new Authority(folder), "127.0.0.1");
    }

    @AfterAll
    static void stop() {
        if (servers != null) servers.close();
    }

    @Test
    @Order(1)
    void aSentinelThatRedissonHasForgottenKeepsItsName() {
        Redisson client = (Redisson) servers.redisson();
        Primary primary = Primary.of(client);
        var connectors = SentinelConnector.allOf(primary, Duration.ofSeconds(20));
        assertThat(connectors).isEqualTo(SentinelConnector.allOf(primary, Duration.ofSeconds(20)));
        assertThat(connectors).hasSize(3).doesNotHaveDuplicates();

        var manager = (SentinelConnectionManager) client.getCommandExecutor().getConnectionManager();
        for (var connector : connectors) {
            manager.getSentinels().clear();
            CommandConnection connection = join(connector.get());
            assertThat(join(connection.command(List.of("PING")))).containsExactly("PONG");
            connection.close();
        }
    }

    /** The replica is announced by its IP address, and shows a certificate that has only the old primary's name. */
    @Test
    @Order(2)
    void aNewPrimaryWithTheCertificateOfAnotherHostIsRefused() {
        RedisTransport transport = servers.connect(ClientLibrary.REDISSON);
        assertThat(outcome(transport.eval(WRITE, List.of("before"), List.of()))).isNull();

        servers.crash();

        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(outcome(transport.eval(WRITE, List.of("after"), List.of())))
                        .hasStackTraceContaining(SSLHandshakeException.class.getName()));
        assertThat(servers.replica().command("EXISTS", "after")).isEqualTo("0");
    }
}
