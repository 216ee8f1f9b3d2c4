package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.PubSubConnection;
import dev.holdfast.redis.connection.Redirection;
import dev.holdfast.redis.connection.Subscriptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Connects to any server through one Lettuce client.
 *
 * @param client needs no default server
 * @param template its credentials, encryption and client name apply to every server
 */
record LettuceConnector(RedisClient client, RedisURI template, Duration connectTimeout, Duration commandTimeout)
        implements Connector {

    @Override
    public CompletionStage<CommandConnection> connect(Address to) {
        return connect(to, commandTimeout);
    }

    private CompletionStage<CommandConnection> connect(Address to, Duration commandTimeout) {
        ConnectAttempt attempt = ConnectAttempt.now(to.toString(), connectTimeout, LettuceTransport::serverError);
        CompletableFuture<CommandConnection> connected = new CompletableFuture<>();
        client.connectAsync(StringCodec.UTF8, uriOf(to)).whenComplete((connection, failure) -> {
            if (failure == null)
                connected.complete(new LettuceConnection(
                        connection,
                        to.toString(),
                        commandTimeout,
                        Redirection::classify,
                        extraTimeout -> connect(to, commandTimeout.plus(extraTimeout))));
            else
                connected.completeExceptionally(attempt.toException(Futures.cause(failure), "cannot connect to " + to));
        });
        return connected;
    }

    @Override
    public PubSubConnection openPubSub(Address from, Duration timeout) {
        ConnectAttempt attempt = ConnectAttempt.now(from.toString(), timeout, LettuceTransport::serverError);
        return new Subscriptions(
                attempt,
                opening -> new LettuceChannels(
                        opening.open(() -> client.connectPubSub(StringCodec.UTF8, uriOf(from)), Sockets::close)));
    }

    private RedisURI uriOf(Address address) {
        return RedisURI.builder(template)
                .withHost(address.host())
                .withPort(address.port())
                .withTimeout(connectTimeout)
                .build();
    }
}
