/**
 * Runs scripts on a Redis server, independent of the client library.
 *
 * <p>{@link dev.holdfast.redis.RedisTransport} is the interface that each client library implements: run a script,
 * subscribe to a channel. This package contains what all implementations share: loading {@link
 * dev.holdfast.redis.Script}s; falling back to {@code EVAL} and matching replies to requests ({@link
 * dev.holdfast.redis.ScriptRunner}); naming keys ({@link dev.holdfast.redis.Keys}); and converting the server's
 * errors to exceptions ({@link dev.holdfast.redis.ServerErrors}).
 */
@NullMarked
package dev.holdfast.redis;

import org.jspecify.annotations.NullMarked;
