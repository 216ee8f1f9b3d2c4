package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.redis.Credentials;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.testing.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.internal.HostAndPort;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.MappingSocketAddressResolver;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects to servers by different forms of addresses. */
@Timeout(60)
@Tag("long")
class AddressesConnectTest {

    private static final Script PING = Script.of("ping", "return {redis.call('PING').ok, ARGV[1]}");

    private final RedisServer server = RedisServer.shared();

    @Test
    void aHostNameWithUnderscoresIsAccepted() {
        RedisURI uri = RedisUris.read("redis://redis_1:" + server.port()).get(0);
        ClientResources names = ClientResources.builder()
                .socketAddressResolver(MappingSocketAddressResolver.create(
                        (HostAndPort host) -> HostAndPort.of("127.0.0.1", host.getPort())))
                .build();
        RedisClient client = RedisClient.create(names, uri);
        try (RedisTransport transport = LettuceTransport.of(client)) {
            assertThat(ping(transport)).isEqualTo("PONG");
        } finally {
            client.shutdown(0, 0, TimeUnit.SECONDS);
            names.shutdown(0, 0, TimeUnit.SECONDS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "a@b:c", "a^{b}|c+=&;", "%2F%3F%23%25"})
    void aPasswordWithSpecialCharactersIsAccepted(String password) {
        String real = password.replace("%2F%3F%23%25", "/?#%");
        server.command("ACL", "SETUSER", "typist", "reset", "on", ">" + real, "~*", "&*", "+@all");
        try (RedisTransport transport = LettuceTransport.connect(server.uri("typist", password) + "/1")) {
            assertThat(ping(transport)).isEqualTo("PONG");
            assertThat(server.command("CLIENT", "LIST")).contains("user=typist", " db=1 ");
        } finally {
            server.command("ACL", "DELUSER", "typist");
        }
    }

    @Test
    void theClientNameInTheUriIsKept() {
        try (RedisTransport named = LettuceTransport.connect(server.uri() + "?clientName=shop");
                RedisTransport renamed = LettuceTransport.builder(server.uri() + "?clientName=old")
                        .connectionName("new")
                        .connect();
                RedisTransport usual = LettuceTransport.connect(server.uri())) {
            assertThat(List.of(ping(named), ping(renamed), ping(usual))).containsOnly("PONG");
            assertThat(server.command("CLIENT", "LIST"))
                    .contains("name=shop ", "name=new ", "name=holdfast ")
                    .doesNotContain("name=old ");
        }
    }

    @Test
    void sentinelsMayHaveTheirOwnPassword() {
        RedisServer sentinel = RedisServer.startSentinel(
                "sentinel monitor main " + server.host() + " " + server.port() + " 1", "requirepass sesame");
        String uri = sentinel.uri().replace("redis:", "redis-sentinel:") + "/0#main";
        try {
            assertThatThrownBy(() -> LettuceTransport.connect(uri)).hasMessageContaining("NOAUTH");
            assertThatThrownBy(() -> LettuceTransport.builder(uri)
                            .sentinelCredentials(() -> new Credentials("default", "canary"))
                            .connect())
                    .hasMessageContaining("WRONGPASS")
                    .hasMessageNotContaining("canary");
            try (RedisTransport transport = LettuceTransport.builder(uri)
                    .sentinelCredentials(() -> new Credentials("default", "sesame"))
                    .connect()) {
                assertThat(ping(transport)).isEqualTo("PONG");
                assertThat(transport.connectionStatus().connected()).isTrue();
            }
            String withPassword = uri.replace("#", "?sentinelPassword=sesame#");
            List<Function<String, RedisTransport>> libraries =
                    List.of(LettuceTransport::connect, JedisTransport::connect);
            for (Function<String, RedisTransport> library : libraries)
                try (RedisTransport transport = library.apply(withPassword)) {
                    assertThat(ping(transport)).isEqualTo("PONG");
                }
        } finally {
            sentinel.close();
        }
        assertThatThrownBy(() -> LettuceTransport.builder(server.uri())
                        .sentinelCredentials(() -> new Credentials("default", "sesame")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("redis-sentinel:");
    }

    private static String ping(RedisTransport transport) {
        return transport
                .eval(PING, List.of(), List.of("1"))
                .toCompletableFuture()
                .orTimeout(20, TimeUnit.SECONDS)
                .join()
                .get(0);
    }
}
