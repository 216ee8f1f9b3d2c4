package dev.holdfast.redis.redisson;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.connection.Connector;
import dev.holdfast.redis.connection.PubSubConnection;
import dev.holdfast.redis.connection.Redirection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Connects to any node of a cluster, or any server of a primary with replicas, through an application's Redisson
 * client.
 */
record RedissonConnector(Primary primary, Duration connectTimeout, Duration commandTimeout) implements Connector {

    @Override
    public CompletionStage<CommandConnection> connect(Address to) {
        ConnectAttempt attempt = ConnectAttempt.now(to.toString(), connectTimeout, ServerErrorText::of);
        RedissonConnection connection = new RedissonConnection(primary.at(to), commandTimeout, Redirection::classify);
        CompletableFuture<CommandConnection> opened = new CompletableFuture<>();
        connection.open().whenComplete((done, failure) -> {
            if (failure == null) opened.complete(connection);
            else opened.completeExceptionally(attempt.toException(Futures.cause(failure), "cannot connect to " + to));
        });
        return opened;
    }

    @Override
    public PubSubConnection openPubSub(Address from, Duration timeout) {
        return RedissonChannels.at(primary.at(from), ConnectAttempt.now(from.toString(), timeout, ServerErrorText::of));
    }
}
