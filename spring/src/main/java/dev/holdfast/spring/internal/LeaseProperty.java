package dev.holdfast.spring.internal;

import dev.holdfast.counter.idempotency.IdempotencyOptions;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.spi.Check;
import java.time.Duration;
import java.util.Optional;
import org.springframework.core.env.Environment;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/** Reads {@code holdfast.lease}, the default lease of the annotations and the template. Needs no Spring Boot. */
public final class LeaseProperty {

    /** The property's name. */
    public static final String NAME = "holdfast.lease";

    private LeaseProperty() {}

    /**
     * The lease; empty if the property is unset or blank.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    public static Optional<Duration> read(Environment environment) {
        String text = environment.getProperty(NAME, "").strip();
        if (text.isEmpty()) return Optional.empty();
        try {
            // A bare number is in milliseconds in an annotation, and in seconds in holdfast.grace-period.
            if (Character.isDigit(text.charAt(text.length() - 1))) throw new IllegalArgumentException("no unit");
            Duration lease = DurationFormatterUtils.detectAndParse(text);
            return Optional.of(Check.duration(NAME, lease, IdempotencyOptions.MIN_LEASE, LeaseOptions.MAX_DURATION));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    NAME + " must be a duration with a unit, such as 90s, from 100ms to 24h, not '" + text + "'", e);
        }
    }

    /**
     * The default options, with this lease if it is set.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    public static LeaseOptions options(Environment environment) {
        return read(environment).map(LeaseOptions.defaults()::withDuration).orElse(LeaseOptions.defaults());
    }
}
