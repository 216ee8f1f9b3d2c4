package dev.holdfast.cli.run;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * When the command has to end.
 *
 * @param max how long it may run; null for no limit
 * @param grace from TERM to KILL; null if the user has not set it
 * @param yields whether it ends when somebody asks for the lock
 */
public record Limits(@Nullable Duration max, @Nullable Duration grace, boolean yields) {

    private static final Duration DEFAULT_GRACE = Duration.ofSeconds(5);

    /** From TERM to KILL when this process ends the command, and the lease is still renewed. */
    Duration graceOrDefault() {
        return grace == null ? DEFAULT_GRACE : grace;
    }

    /**
     * How long before the expiry of a lease the command gets TERM. The last third of the lease has to suffice, since it
     * is renewed after the first one.
     */
    Duration reserve(Duration lease) {
        Duration wanted = Collections.max(List.of(graceOrDefault(), lease.dividedBy(12)));
        return Collections.min(List.of(wanted, lease.dividedBy(3)));
    }
}
