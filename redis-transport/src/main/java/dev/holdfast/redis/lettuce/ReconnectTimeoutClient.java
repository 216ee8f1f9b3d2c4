package dev.holdfast.redis.lettuce;

import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.ConnectionFuture;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;

/** A client whose reconnects have their own handshake timeout. The URI's timeout applies only to a connection's first handshake. */
class ReconnectTimeoutClient extends AsyncOnlyClient {

    private final Duration reconnectTimeout;

    ReconnectTimeoutClient(ClientResources resources, RedisURI uri, Duration reconnectTimeout) {
        super(resources, uri);
        this.reconnectTimeout = reconnectTimeout;
    }

    /** Lettuce keeps the builder, and creates the handlers of each reconnect from it. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the caller handles a failure to connect
    protected <K, V, T extends RedisChannelHandler<K, V>> ConnectionFuture<T> initializeChannelAsync(
            ConnectionBuilder builder) {
        ConnectionFuture<T> connected = super.initializeChannelAsync(builder);
        connected.thenRun(() -> builder.timeout(reconnectTimeout));
        return connected;
    }
}
