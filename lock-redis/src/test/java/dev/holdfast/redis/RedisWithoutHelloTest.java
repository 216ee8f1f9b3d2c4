package dev.holdfast.redis;

import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.CommandProxy;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Proxies and managed services that refuse HELLO, each with its own error text: everything else works, with RESP2. */
@Timeout(60)
@Tag("long")
class RedisWithoutHelloTest {

    private static final Duration LEASE = Duration.ofSeconds(20);

    private final RedisServer server = RedisServer.shared();
    private final OwnerId a = new OwnerId("a", 1, Duration.ofSeconds(3));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ERR unknown command 'HELLO'",
                "ERR unsupported command",
                "unsupported command 'hello'",
                "ERR command 'HELLO' not support for normal users",
                "NOPROTO unsupported protocol version",
                "NOPERM this user has no permissions to run the 'hello' command"
            })
    void locksAndMessagesWork(String words) throws Exception {
        try (CommandProxy proxy = CommandProxy.refusing(server, words, "HELLO");
                RedisTransport transport = connect(proxy.uri())) {
            // INFO is used instead.
            assertThat(server.command("INFO", "server"))
                    .contains("_version:" + transport.server().version());
            assertThat(transport.server().countsReceivers()).isTrue();
            assertThat(transport.server().shebang())
                    .isEqualTo(!transport.server().version().startsWith("6."));
            works(transport);
        }
    }

    @Test
    void aServerThatRefusesHelloAndInfoIsUsable() throws Exception {
        try (CommandProxy proxy = CommandProxy.refusing(server, "ERR unsupported command", "HELLO", "INFO", "CLIENT");
                RedisTransport transport = connect(proxy.uri())) {
            assertThat(transport.server()).isEqualTo(new ServerTraits("unknown", false, false));
            works(transport);
        }
    }

    @Test
    void aWrongPasswordIsSentOnlyOnce() {
        assumeThat(ClientLibrary.chosen()).isEqualTo(ClientLibrary.LETTUCE);
        server.command("CONFIG", "RESETSTAT");
        assertThatThrownBy(() -> LettuceTransport.connect(server.uri("nobody", "wrong")))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("WRONGPASS");
        assertThat(server.command("INFO", "commandstats"))
                .contains("cmdstat_hello")
                .doesNotContain("cmdstat_auth");
    }

    /** Uses a managed client if the library has one. An application's client behaves as Lettuce does. */
    private static RedisTransport connect(String uri) {
        return ClientLibrary.chosen() == ClientLibrary.LETTUCE
                ? LettuceTransport.connect(uri)
                : ClientLibrary.chosen().connect(uri);
    }

    private void works(RedisTransport transport) throws Exception {
        RedisLeaseStore store = RedisLeaseStore.over(transport);
        assertThat(join(store.acquire("job", a, LEASE, true))).isInstanceOf(Reply.Granted.class);
        CompletableFuture<String> received = new CompletableFuture<>();
        transport.subscribe("news", received::complete, () -> {});
        server.command("PUBLISH", "news", "hello");
        assertThat(received.get(20, TimeUnit.SECONDS)).isEqualTo("hello");
        assertThat(join(store.leave("job", a))).isTrue();
    }
}
