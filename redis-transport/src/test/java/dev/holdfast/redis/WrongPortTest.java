package dev.holdfast.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Connecting to the wrong kind of server fails with a message that names the mistake. */
@Tag("long")
@Timeout(120)
class WrongPortTest {

    @ParameterizedTest
    @EnumSource(ClientLibrary.class)
    void aSentinelIsRefusedAsADataServer(ClientLibrary library) {
        try (RedisServer sentinel = RedisServer.startSentinel()) {
            assertThatThrownBy(() -> library.connect(sentinel.uri()))
                    .hasMessageContainingAll("it is a Sentinel", "redis-sentinel://")
                    .isInstanceOfSatisfying(
                            BackendUnavailableException.class,
                            e -> assertThat(e.isTransient()).isFalse());
        }
    }

    @Test
    void aSentinelIsSuspectedWithADatabaseOrSeveralHosts() {
        try (RedisServer one = RedisServer.startSentinel();
                RedisServer two = RedisServer.startSentinel()) {
            assertUriFails(one.uri() + "/1", "redis-sentinel://");
            assertUriFails(one.uri() + "," + two.host() + ":" + two.port(), "redis-sentinel://");
        }
    }

    @Test
    void aDataServerIsRefusedAsASentinel() {
        try (RedisServer server = RedisServer.start()) {
            assertUriFails("redis-sentinel://" + server.host() + ":" + server.port() + "#primary", "not a Sentinel");
        }
    }

    private static void assertUriFails(String uri, String hint) {
        assertThatThrownBy(() -> LettuceTransport.connect(uri)).message().containsOnlyOnce(hint);
        assertThatThrownBy(() -> JedisTransport.connect(uri)).message().containsOnlyOnce(hint);
    }

    /** Transient, because a proxy may reply in HTTP while it restarts. Redisson fails earlier, in {@code Redisson.create}. */
    @ParameterizedTest
    @CsvSource({
        "LETTUCE, HTTP/1.1 400 Bad Request, looks like HTTP",
        "JEDIS, HTTP/1.1 400 Bad Request, looks like HTTP",
        "LETTUCE, SSH-2.0, not in the Redis protocol",
        "JEDIS, SSH-2.0, not in the Redis protocol"
    })
    void anotherProtocolIsNamed(ClientLibrary library, String reply, String hint) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread thread = new Thread(() -> serve(server, reply));
            thread.setDaemon(true);
            thread.start();
            assertThatThrownBy(() -> library.connect("redis://127.0.0.1:" + server.getLocalPort()))
                    .hasMessageContaining(hint)
                    .isInstanceOfSatisfying(
                            BackendUnavailableException.class,
                            e -> assertThat(e.isTransient()).isTrue());
        }
    }

    private static void serve(ServerSocket server, String reply) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                if (client.getInputStream().read() < 0) continue;
                client.getOutputStream().write((reply + "\r\n\r\n").getBytes(US_ASCII));
                client.shutdownOutput();
                // Closing with unread input would reset the connection.
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException closed) {
                // By the client, or by the end of the test.
            }
        }
    }
}
