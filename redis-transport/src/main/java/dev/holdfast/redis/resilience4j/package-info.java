/**
 * A Resilience4j circuit breaker for Redis: while the server is unreachable or slow, new work fails at once instead
 * of queueing up.
 *
 * <p>Start at {@link dev.holdfast.redis.resilience4j.CircuitBreakingTransport}. Needs {@code
 * resilience4j-circuitbreaker}.
 */
@NullMarked
package dev.holdfast.redis.resilience4j;

import org.jspecify.annotations.NullMarked;
