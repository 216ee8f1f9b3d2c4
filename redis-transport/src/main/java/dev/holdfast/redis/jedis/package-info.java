/**
 * The transport over Jedis. Only this package and the one below use Jedis' types.
 *
 * <p>Start at {@link dev.holdfast.redis.jedis.JedisTransport}.
 */
@NullMarked
package dev.holdfast.redis.jedis;

import org.jspecify.annotations.NullMarked;
