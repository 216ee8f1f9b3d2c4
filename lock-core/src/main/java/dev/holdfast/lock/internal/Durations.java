package dev.holdfast.lock.internal;

import java.time.Duration;

/** Durations as log lines and exceptions show them. */
public final class Durations {

    private Durations() {}

    /** {@return the duration rounded down, such as {@code 300 ms}, {@code 3 s} or {@code 5 min}} */
    public static String text(Duration time) {
        if (time.toSeconds() < 10 && time.toMillisPart() != 0) return time.toMillis() + " ms";
        if (time.toMinutes() < 2) return time.toSeconds() + " s";
        return time.toHours() < 2 ? time.toMinutes() + " min" : time.toHours() + " h " + time.toMinutesPart() + " min";
    }
}
