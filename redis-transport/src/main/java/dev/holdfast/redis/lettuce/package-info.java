/**
 * The transport over Lettuce. No other package uses Lettuce's types.
 *
 * <p>Start at {@link dev.holdfast.redis.lettuce.LettuceTransport}.
 */
@NullMarked
package dev.holdfast.redis.lettuce;

import org.jspecify.annotations.NullMarked;
