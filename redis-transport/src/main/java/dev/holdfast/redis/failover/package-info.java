/**
 * Transports that follow the primary of a replicated Redis. Not exported.
 *
 * <p>{@link dev.holdfast.redis.failover.PrimaryTransport} is connected to the current primary, and changes to another
 * server after a failover. A {@link dev.holdfast.redis.failover.PrimaryResolver} finds the primary; {@link
 * dev.holdfast.redis.failover.Sentinels} does so by asking all Sentinels and accepting the newest configuration.
 * {@link dev.holdfast.redis.failover.DeferredTransport} connects in the background if the server is down at the
 * start. All of them reach servers through the {@link dev.holdfast.redis.connection.Connector} of a client library.
 * Applications do not use this package: {@code LettuceTransport} and {@code RedissonTransport} see from the address,
 * or from the client they are given, when it is needed.
 */
@NullMarked
package dev.holdfast.redis.failover;

import org.jspecify.annotations.NullMarked;
