package dev.holdfast.spring.boot;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings of the client. A property that does not exist here stops the start, since it is a misspelled one.
 *
 * @param uri Address of the Redis server, such as redis://localhost:6379. By default, the application's own Redis
 *     client is used.
 * @param client Name of the bean whose Redis client to use, if there are several: a LettuceConnectionFactory or a
 *     RedissonClient.
 * @param application Name of the application, which the endpoint shows for each holder, and to which idempotency
 *     keys belong. By default, spring.application.name.
 * @param namespace What all keys and channels begin with. None by default.
 * @param patience For how long calls retry while the server does not carry out their requests.
 * @param tokenMemory For how long Redis keeps the last fencing token of a name after its release.
 * @param commandTimeout How long to wait for the answer to a command.
 * @param adviceOrder Place of the locks among the advice of a method, as a number of Spring's Ordered. By default 2147483547,
 *     which is outside of transactions and caches.
 * @param failFast Whether the application stops if Redis cannot be reached at start. If not, it connects later.
 */
@ConfigurationProperties(prefix = "holdfast", ignoreUnknownFields = false)
record HoldfastProperties(
        @Nullable String uri,
        @Nullable String client,
        @Nullable String application,
        @Nullable String namespace,
        @DefaultValue("2s") Duration patience,
        @DefaultValue("48h") Duration tokenMemory,
        @DefaultValue("2s") Duration commandTimeout,
        @Nullable Integer adviceOrder,
        @DefaultValue("true") boolean failFast) {}
