package dev.holdfast.lock.internal.grace;

import java.time.Duration;

/**
 * One of the two policies of the grace period.
 *
 * <p>A period that the application has set follows every change of server, checks every request, and fails the calls that cannot wait.
 * The default follows only a promotion, checks acquisitions only after a sign of trouble, and stops its callers' clocks.
 */
public record GracePolicy(Duration period, boolean isDefault) {

    /** The period covers the second before a holder's probe or reconnect, a topology query, and one failed renewal. */
    public static final GracePolicy DEFAULT = new GracePolicy(Duration.ofSeconds(3), true);

    /** {@return the policy for a period that the application has set} */
    public static GracePolicy explicit(Duration period) {
        return new GracePolicy(period, false);
    }
}
