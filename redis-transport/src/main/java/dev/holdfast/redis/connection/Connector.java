package dev.holdfast.redis.connection;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Opens connections to any server through one client library, always with the same credentials, encryption and
 * options.
 */
public interface Connector {

    /**
     * Opens a connection for commands, without blocking. Commands on it fail with a {@link Redirection} if the server
     * redirects them.
     *
     * @return fails with {@link dev.holdfast.lock.BackendUnavailableException}
     */
    CompletionStage<CommandConnection> connect(Address to);

    /**
     * Creates a connection for messages. It is opened by the first subscription.
     *
     * @param timeout for each subscription
     */
    PubSubConnection openPubSub(Address from, Duration timeout);
}
