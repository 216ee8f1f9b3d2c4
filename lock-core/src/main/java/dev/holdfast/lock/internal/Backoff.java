package dev.holdfast.lock.internal;

import java.time.Duration;

/** The pauses between retries. They double with each failure in a row, from the shortest to the longest. */
public record Backoff(Duration shortest, Duration longest) {

    /**
     * The pause before the next retry, in nanoseconds.
     *
     * @param failures failures in a row before this one, from 0
     */
    public long nanos(int failures) {
        long first = shortest.toNanos();
        // A pause beyond the longest one is not computed: the shift might overflow.
        return failures >= Long.numberOfLeadingZeros(first) - 1
                ? longest.toNanos()
                : Math.min(longest.toNanos(), first << failures);
    }
}
