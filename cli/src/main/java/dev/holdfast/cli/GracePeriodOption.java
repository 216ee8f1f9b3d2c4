package dev.holdfast.cli;

import dev.holdfast.cli.text.Durations;
import dev.holdfast.lock.Locks;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --grace-period}, for the subcommands that can cause a grant. */
final class GracePeriodOption {

    private static final String OPTION = "--grace-period";
    private static final String VARIABLE = "HOLDFAST_GRACE_PERIOD";

    /** The limit of {@link Locks.Builder#gracePeriod}, checked here so that a usage error needs no connection. */
    private static final Duration LONGEST = Duration.ofMinutes(1);

    @Option(
            names = OPTION,
            paramLabel = "TIME",
            description = "After a failover or restart of Redis, grant nothing for this long, while holders reclaim"
                    + " their locks. Use the same value as your applications, such as 10s; 0 turns it off. Default: "
                    + VARIABLE + ".")
    private @Nullable Duration period;

    /** The period from the option or else the environment. Empty leaves the library's default, which zero does not. */
    Optional<Duration> value() {
        return value(System.getenv());
    }

    Optional<Duration> value(Map<String, String> environment) {
        if (period != null) return Optional.of(checked(OPTION, period));
        String text = environment.getOrDefault(VARIABLE, "");
        if (text.isBlank()) return Optional.empty();
        try {
            return Optional.of(checked(VARIABLE, Durations.parse(text)));
        } catch (IllegalArgumentException e) {
            throw Failure.usage(VARIABLE + ": " + e.getMessage());
        }
    }

    private static Duration checked(String source, Duration period) {
        if (period.compareTo(LONGEST) > 0)
            throw Failure.usage(source + " must be at most 1m, but is " + Durations.text(period));
        return period;
    }
}
