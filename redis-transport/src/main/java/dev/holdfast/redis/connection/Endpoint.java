package dev.holdfast.redis.connection;

import java.util.concurrent.CompletionStage;

/**
 * A server that takes writes.
 *
 * @param connector knows how to reach it
 */
public record Endpoint(Address address, Connector connector) {

    /** As {@link Connector#connect}. */
    public CompletionStage<CommandConnection> connect() {
        return connector.connect(address);
    }
}
