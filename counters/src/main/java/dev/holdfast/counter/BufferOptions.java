package dev.holdfast.counter;

import dev.holdfast.lock.spi.Check;
import java.time.Duration;

/**
 * Options of a {@link BufferedCounter}. Immutable; each {@code with} method returns a changed copy. Start from {@link
 * #defaults()}: every second, or when 100 000 are pending.
 *
 * @param interval the pause between the end of one flush and the start of the next
 * @param threshold the pending amount, of either sign, at which a flush starts earlier
 * @param counter the expiry and the session retention of the writes, which are always exactly-once
 */
public record BufferOptions(Duration interval, long threshold, CounterOptions counter) {

    /** Minimum interval: 1 ms. */
    public static final Duration MIN_INTERVAL = Duration.ofMillis(1);

    /** Maximum interval: 1 h. */
    public static final Duration MAX_INTERVAL = Duration.ofHours(1);

    private static final BufferOptions DEFAULTS =
            new BufferOptions(Duration.ofSeconds(1), 100_000, CounterOptions.defaults());

    /**
     * Validates the options; their ranges are those of the {@code with} methods.
     *
     * @param interval as for the record
     * @param threshold as for the record
     * @param counter as for the record
     */
    public BufferOptions {
        Check.duration("interval", interval, MIN_INTERVAL, MAX_INTERVAL);
        Check.positive("threshold", threshold);
        counter = Check.notNull("counter", counter).withExactlyOnce(true);
    }

    /**
     * {@return the defaults: a buffer writes every second, or when 100 000 are pending, and the counter does not
     * expire}
     */
    public static BufferOptions defaults() {
        return DEFAULTS;
    }

    /**
     * The flush interval. A shorter one loses less in a crash; a longer one sends fewer commands.
     *
     * @param interval from {@link #MIN_INTERVAL} to {@link #MAX_INTERVAL}
     * @return a copy with this setting
     */
    public BufferOptions withInterval(Duration interval) {
        return new BufferOptions(interval, threshold, counter);
    }

    /**
     * A flush starts at the latest when twice this amount is pending, unless one is under way. The adding thread starts
     * it and does not wait for it.
     *
     * @param threshold at least 1
     * @return a copy with this setting
     */
    public BufferOptions withThreshold(long threshold) {
        return new BufferOptions(interval, threshold, counter);
    }

    /**
     * The options of the writes, which are exactly-once even if this says otherwise.
     *
     * @param counter its expiry and session retention are used
     * @return a copy with this setting
     */
    public BufferOptions withCounter(CounterOptions counter) {
        return new BufferOptions(interval, threshold, counter);
    }
}
