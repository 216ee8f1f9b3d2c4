package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.ConnectAttempt;
import dev.holdfast.redis.failover.PrimaryTransport;
import dev.holdfast.redis.failover.Sentinels;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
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

    /**
     * Refuses a client whose URI cannot be read, if that URI names Sentinels: Lettuce would stay with the old primary after a
     * failover.
     */
    static void refuseHiddenSentinels(ConnectAttempt attempt, RedisClient client) {
        if (attempt.open(() -> reachesSentinel(client), unused -> {}))
            throw new IllegalArgumentException(
                    "cannot read the Sentinels of the Lettuce client, so a failover could give a lock two holders. Pass the object"
                            + " that RedisClient.create(uri) returns, and not a proxy (with CDI, produce it as a @Singleton),"
                            + " or connect by URI");
    }

    /** Without Sentinels in the URI, {@code connectSentinel} connects to the server itself, which does not know the command. */
    private static boolean reachesSentinel(RedisClient client) {
        StatefulRedisSentinelConnection<String, String> connection;
        try {
            connection = client.connectSentinel(StringCodec.UTF8);
        } catch (IllegalArgumentException | IllegalStateException withoutUri) {
            return false;
        }
        try {
            connection.sync().getMasterAddrByName("holdfast");
            return true;
        } catch (RedisCommandExecutionException notASentinel) {
            return false;
        } finally {
            Sockets.close(connection);
        }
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
