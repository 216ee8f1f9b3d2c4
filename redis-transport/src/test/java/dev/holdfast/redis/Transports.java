package dev.holdfast.redis;

import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.redis.jedis.connection.JedisConnector;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.event.command.CommandListener;
import java.time.Duration;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import redis.clients.jedis.DefaultJedisClientConfig;

/** All kinds of transports. The rules about sending a command once apply to each of them. */
enum Transports {
    LETTUCE_OF_ITS_OWN {
        @Override
        Opened open(String uri) {
            RedisTransport transport = LettuceTransport.builder(uri)
                    .commandTimeout(TIMEOUT)
                    .connectTimeout(CONNECT)
                    .connect();
            return new Opened(transport, () -> {});
        }
    },

    /**
     * An application's client with default options, under which Lettuce queues commands and repeats them, and with a
     * command listener, for which Lettuce wraps them.
     */
    LETTUCE_OF_THE_APPLICATION {
        @Override
        Opened open(String uri) {
            RedisURI target = RedisURI.create(uri);
            target.setTimeout(CONNECT);
            RedisClient client = RedisClient.create(target);
            client.addListener(new CommandListener() {});
            return new Opened(LettuceTransport.of(client, TIMEOUT), client::shutdown);
        }
    },

    /** An application's client with default options, under which Redisson sends commands up to five times. */
    REDISSON_OF_THE_APPLICATION {
        @Override
        Opened open(String uri) {
            RedissonClient client = Redisson.create(ClientLibrary.config(uri));
            return new Opened(RedissonTransport.of(client, TIMEOUT), () -> ClientLibrary.end(client));
        }
    },

    /** Jedis itself waits for each reply before it sends the next command. */
    JEDIS {
        @Override
        Opened open(String uri) {
            return new Opened(
                    new JedisConnector(
                                    ServerUri.parse(uri),
                                    DefaultJedisClientConfig.builder().build(),
                                    CONNECT,
                                    TIMEOUT)
                            .open(),
                    () -> {});
        }
    };

    static final Duration TIMEOUT = Duration.ofMillis(600);
    private static final Duration CONNECT = Duration.ofSeconds(3);

    abstract Opened open(String uri);

    /** A transport, and an action that closes the application's client. */
    record Opened(RedisTransport transport, Runnable end) implements AutoCloseable {

        @Override
        public void close() {
            transport.close();
            end.run();
        }
    }
}
