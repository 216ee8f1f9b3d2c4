package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.internal.AsyncLog;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.CommandListenerWriter;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.protocol.CommandExpiryWriter;
import io.lettuce.core.protocol.DefaultEndpoint;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Access to the socket of a Lettuce connection, and to options that Lettuce hides. */
final class Sockets {

    private static final System.Logger LOG = AsyncLog.of(Sockets.class.getName());

    private Sockets() {}

    /** Closes a connection permanently, and waits until it is closed. */
    static void close(StatefulConnection<?, ?> connection) {
        Termination.await(connection.closeAsync().thenApply(closed -> List.of()));
    }

    /**
     * Switches off Lettuce's timeouts for commands, so that only those of this library apply. A timeout of an
     * application's client would cut a wait short and hide that a connection is dead. Its timer would also retain each
     * command until the timeout has passed.
     *
     * @return where to write commands; null for the connection itself. Timeouts from a TimeoutSource cannot be switched off,
     *     only bypassed
     */
    static @Nullable DefaultEndpoint withoutTimeouts(StatefulConnection<?, ?> connection) {
        disableCommandTimeout(connection);
        TimeoutOptions timeouts = connection.getOptions().getTimeoutOptions();
        return timeouts.isTimeoutCommands() && !timeouts.isApplyConnectionTimeout() ? endpoint(connection) : null;
    }

    /** Switches off the connection's own timeout for commands. */
    static void disableCommandTimeout(StatefulConnection<?, ?> connection) {
        connection.setTimeout(Duration.ZERO);
    }

    /**
     * Checks that the socket is accessible, and logs a warning if the connection will not reconnect. That is the
     * application's choice, and acceptable for a short run.
     *
     * @throws IllegalArgumentException if the connection's socket is not accessible
     */
    static void checkOptions(StatefulConnection<?, ?> connection) {
        endpoint(connection);
        ClientOptions options = connection.getOptions();
        if (!options.isAutoReconnect())
            LOG.log(
                    Level.WARNING,
                    "the client's options say autoReconnect(false): after the first break of its connection"
                            + " no lock can be acquired, renewed or released any more");
        else if (options.isSuspendReconnectOnProtocolFailure())
            LOG.log(
                    Level.WARNING,
                    "the client's options say suspendReconnectOnProtocolFailure(true): when a server has"
                            + " refused one reconnect, as while it loads its data, no lock can be acquired any more");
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
