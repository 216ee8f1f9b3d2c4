package dev.holdfast.lock.internal;

import java.util.function.BooleanSupplier;

/**
 * What ends the {@linkplain Retries retries} of a request before the retry timeout. A reply in flight is always awaited.
 *
 * @param failsFast whether the request gets only one attempt in a long outage
 * @param timeoutNanos the caller's own timeout; {@link Long#MAX_VALUE} if there is none
 * @param isCancelled whether the caller has given up
 */
public record RetryLimit(boolean failsFast, long timeoutNanos, BooleanSupplier isCancelled) {

    /** For a request that begins work. */
    public static final RetryLimit NEW_CALL = new RetryLimit(true, Long.MAX_VALUE, () -> false);

    /** For a request that finishes or renews work: giving up early would lose that work. */
    public static final RetryLimit NONE = new RetryLimit(false, Long.MAX_VALUE, () -> false);
}
