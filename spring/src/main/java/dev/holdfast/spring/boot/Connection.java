package dev.holdfast.spring.boot;

import dev.holdfast.Holdfast;
import dev.holdfast.redis.RedisTransport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection of the auto-configured client.
 *
 * @param builder creates a builder for the client over this connection
 * @param transport closed by the client; null if the builder connects, after customizers have changed its settings
 * @param server which server it is, for people; without a password
 */
record Connection(
        ConnectionSource source,
        Supplier<Holdfast.Builder> builder,
        @Nullable RedisTransport transport,
        String server) {

    static Connection over(ConnectionSource source, RedisTransport transport, String server) {
        return new Connection(source, () -> Holdfast.builder(transport), transport, server);
    }

    /** For a client that failed to start. */
    void abandon() {
        if (transport != null) transport.close();
    }
}
