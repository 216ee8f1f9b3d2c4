package dev.holdfast.redis.connection;

import dev.holdfast.lock.spi.Subscription;
import java.util.function.Consumer;

/** A connection for messages from one server. It reconnects by itself and then subscribes again. */
public interface PubSubConnection {

    /** As {@link dev.holdfast.redis.RedisTransport#subscribe}. */
    Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed);

    /** Whether the connection is open, as far as this client knows. */
    boolean isUp();

    /** Drops the connection, which then reconnects. */
    void reset();

    /** Closes the connection permanently. Idempotent. */
    void close();
}
