package dev.holdfast.redis.jedis.connection;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.connection.MappedClientTransport;
import redis.clients.jedis.JedisClientConfig;

/** Detects the key prefix of Jedis 8. */
public final class JedisKeyPrefix {

    private JedisKeyPrefix() {}

    /** {@return the transport, marked if these settings map keys} No I/O. */
    public static RedisTransport mark(JedisClientConfig config, RedisTransport transport) {
        return isSet(config)
                ? new MappedClientTransport(transport, "Jedis' commandKeyArgumentPreProcessor")
                : transport;
    }

    private static boolean isSet(JedisClientConfig config) {
        try {
            return config.getCommandKeyArgumentPreProcessor() != null;
        } catch (NoSuchMethodError beforeJedis8) {
            return false;
        }
    }
}
