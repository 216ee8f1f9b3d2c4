package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.failover.PrimaryTransport;
import dev.holdfast.redis.failover.Sentinels;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Connects to a primary that Sentinels watch. Lettuce's own support does not do: it believes the first Sentinel that
 * answers, waits for one that does not, and stays with a server that is no longer the primary until the connection
 * breaks.
 */
final class SentinelConnector {

    private SentinelConnector() {}

    /** Whether the URI names Sentinels. */
    static boolean namesSentinels(RedisURI uri) {
        return !uri.getSentinels().isEmpty();
    }

    static RedisTransport connect(ConnectAttempt attempt, RedisClient client, RedisURI uri, Duration commandTimeout) {
        List<Supplier<CompletionStage<CommandConnection>>> sentinels = uri.getSentinels().stream()
                .map(sentinel -> sentinel(client, sentinel, attempt.timeout(), commandTimeout))
                .toList();
        return PrimaryTransport.connect(
                new Sentinels(uri.getSentinelMasterId(), () -> sentinels, TimeSource.system()),
                new LettuceConnector(client, primaryTemplate(uri), attempt.timeout(), commandTimeout),
                attempt);
    }

    private static Supplier<CompletionStage<CommandConnection>> sentinel(
            RedisClient client, RedisURI sentinel, Duration connectTimeout, Duration commandTimeout) {
        LettuceConnector connector = new LettuceConnector(client, sentinel, connectTimeout, commandTimeout);
        return () -> connector.connect(new Address(sentinel.getHost(), sentinel.getPort()));
    }

    /** The URI without its Sentinels, as a template for the servers that they name. */
    private static RedisURI primaryTemplate(RedisURI uri) {
        RedisURI template = RedisURI.builder()
                .withHost("named-by-sentinels")
                .withSsl(uri)
                .withAuthentication(uri)
                .withDatabase(uri.getDatabase())
                .build();
        // An application's client may have none.
        if (uri.getClientName() != null) template.setClientName(uri.getClientName());
        return template;
    }
}
