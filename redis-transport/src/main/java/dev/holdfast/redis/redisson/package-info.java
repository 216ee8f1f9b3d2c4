/**
 * The transport over Redisson. No other package uses Redisson's types.
 *
 * <p>Start at {@link dev.holdfast.redis.redisson.RedissonTransport}.
 */
@NullMarked
package dev.holdfast.redis.redisson;

import org.jspecify.annotations.NullMarked;
