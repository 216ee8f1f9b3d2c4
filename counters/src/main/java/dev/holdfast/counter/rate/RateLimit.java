package dev.holdfast.counter.rate;

import dev.holdfast.counter.spi.RateStore.Pace;
import dev.holdfast.counter.spi.RateStore.Span;
import dev.holdfast.lock.spi.Check;
import java.math.BigInteger;
import java.time.Duration;

/**
 * A rate and a burst size: a number of permits per period, and how many of them may be used at once. Immutable.
 *
 * <p>Permits are refilled one by one and not all at the end of a period. In any period of time, no more permits are
 * granted than the burst plus the refill of that time. Rates are exact: 3 a second are 3 000 000 in a million seconds.
 *
 * <p><b>With the default burst, the first period admits nearly twice the permits</b>, and so does a period after an idle
 * one. To keep a hard quota of 100 in any minute, keep permits plus burst within it, as in {@code RateLimit.of(90,
 * Duration.ofMinutes(1)).withBurst(10)}, or use {@link dev.holdfast.counter.window.WindowedCounter#addIfAtMost}.
 *
 * @param permits how many are refilled in each period, from 1 to {@link #MAX_PERMITS}, and at most one in each
 *     nanosecond
 * @param period whole microseconds, from 1 to {@link #MAX_PERIOD}
 * @param burst how many may be used at once after a pause, from 1 to {@link #MAX_PERMITS}; the refill of a whole burst
 *     may take at most {@link #MAX_REFILL}
 */
public record RateLimit(long permits, Duration period, long burst) {

    /** Maximum of permits in a period or burst: 1 000 000 000. */
    public static final int MAX_PERMITS = 1_000_000_000;

    /** The longest period: 365 days. */
    public static final Duration MAX_PERIOD = Duration.ofDays(365);

    /** Maximum time to refill a whole burst: 3650 days. */
    public static final Duration MAX_REFILL = Duration.ofDays(3650);

    /**
     * Checks the sizes.
     *
     * @param permits as for the record
     * @param period as for the record
     * @param burst as for the record
     */
    public RateLimit {
        range("permits", permits);
        range("burst", burst);
        Check.duration("period", period, Duration.ofNanos(1_000), MAX_PERIOD);
        if (period.getNano() % 1_000 != 0)
            throw new IllegalArgumentException("period must be whole microseconds: " + period);
        if (permits > micros(period) * 1_000)
            throw new IllegalArgumentException(
                    "permits must be at most one in each nanosecond of " + period + ": " + permits);
        if (parts(burst, period).compareTo(parts(permits, MAX_REFILL)) > 0)
            throw new IllegalArgumentException(
                    "burst must be refilled within " + MAX_REFILL + " at " + permits + " in " + period + ": " + burst);
    }

    /**
     * {@return a number of permits per period, with a burst of the same size} The burst comes on top of the refill, so
     * the first period admits nearly twice that number.
     *
     * @param permits from 1 to {@link #MAX_PERMITS}
     * @param period the time in which they come back
     */
    public static RateLimit of(long permits, Duration period) {
        return new RateLimit(permits, period, permits);
    }

    /**
     * {@return a number of permits per second, with a burst of the same size} The burst comes on top of the refill, so
     * the first second admits nearly twice that number.
     *
     * @param permits from 1 to {@link #MAX_PERMITS}
     */
    public static RateLimit perSecond(long permits) {
        return of(permits, Duration.ofSeconds(1));
    }

    /**
     * {@return the same rate with another burst} A burst of 1 spreads permits evenly.
     *
     * @param burst how many permits can be free at the same time, from 1 to {@link #MAX_PERMITS}
     */
    public RateLimit withBurst(long burst) {
        return new RateLimit(permits, period, burst);
    }

    Pace pace() {
        return new Pace(permits, micros(period));
    }

    /** How many permits are free at this usage, rounded down. */
    long free(Span used) {
        BigInteger left = parts(time(burst)).subtract(parts(used));
        return left.signum() <= 0
                ? 0
                : left.divide(BigInteger.valueOf(micros(period))).longValueExact();
    }

    /** The time in fractions of a microsecond; one microsecond has as many as there are permits. */
    private BigInteger parts(Span span) {
        return BigInteger.valueOf(span.micros())
                .multiply(BigInteger.valueOf(permits))
                .add(BigInteger.valueOf(span.rest()));
    }

    /** How long the refill of so many permits takes. */
    Span time(long count) {
        BigInteger[] parts = parts(count, period).divideAndRemainder(BigInteger.valueOf(permits));
        return new Span(parts[0].longValueExact(), parts[1].longValueExact());
    }

    private static BigInteger parts(long count, Duration each) {
        return BigInteger.valueOf(count).multiply(BigInteger.valueOf(micros(each)));
    }

    private static long micros(Duration duration) {
        return duration.getSeconds() * 1_000_000 + duration.getNano() / 1_000;
    }

    private static void range(String parameter, long value) {
        if (value < 1 || value > MAX_PERMITS)
            throw new IllegalArgumentException(parameter + " must be from 1 to " + MAX_PERMITS + ": " + value);
    }

    @Override
    public String toString() {
        return permits + " in " + period + ", " + burst + " at once";
    }
}
