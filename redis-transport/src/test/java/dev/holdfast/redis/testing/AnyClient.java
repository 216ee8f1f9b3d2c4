package dev.holdfast.redis.testing;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import java.time.Duration;

/** The {@linkplain ClientLibrary libraries of an application}, and the built-in client, which sets up its sockets differently. */
public enum AnyClient {
    BUILT_IN,
    LETTUCE,
    REDISSON,
    JEDIS;

    /** Closing the transport ends its client. */
    public RedisTransport connect(String uri, Duration commandTimeout) {
        return this == BUILT_IN
                ? LettuceTransport.builder(uri).commandTimeout(commandTimeout).connect()
                : ClientLibrary.valueOf(name()).connect(uri, commandTimeout);
    }
}
