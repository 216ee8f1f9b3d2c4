package dev.holdfast.redis.lettuce;

import io.lettuce.core.CommandListenerWriter;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.protocol.CommandExpiryWriter;
import io.lettuce.core.protocol.DefaultEndpoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Access to the socket of a Lettuce connection. */
final class Sockets {

    private Sockets() {}

    /** Closes a connection permanently, and waits until it is closed. */
    static void close(StatefulConnection<?, ?> connection) {
        Termination.await(connection.closeAsync().thenApply(closed -> List.of()));
    }

    /** Closes the socket but not the connection, which then reconnects and fails the commands in flight. */
    static void drop(StatefulConnection<?, ?> connection) {
        endpoint(connection).disconnect();
    }

    /** @throws IllegalArgumentException if the connection's socket is not accessible */
    static DefaultEndpoint endpoint(StatefulConnection<?, ?> connection) {
        RedisChannelWriter writer = writer(connection);
        while (true) {
            if (writer instanceof DefaultEndpoint found) return found;
            if (writer instanceof CommandExpiryWriter wrapper) writer = wrapper.getDelegate();
            else if (writer instanceof CommandListenerWriter wrapper) writer = wrapper.getDelegate();
            else throw new IllegalArgumentException("client must make connections that can be dropped, not " + writer);
        }
    }

    private static @Nullable RedisChannelWriter writer(StatefulConnection<?, ?> connection) {
        return connection instanceof RedisChannelHandler<?, ?> handler ? handler.getChannelWriter() : null;
    }
}
