package dev.holdfast.cli.text;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as people type and read them: {@code 500ms}, {@code 30s}, {@code 1h30m}. */
public final class Durations {

    private static final Pattern WHOLE = Pattern.compile("(?:\\d{1,9}(?:\\.\\d{1,3})?(?:ms|s|m|h|d))+");
    private static final Pattern PART = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?)(ms|s|m|h|d)");

    /** Leaves the grammar to {@link Duration#parse}, but allows no negative or longer numbers than {@link #WHOLE}. */
    private static final Pattern TYPED_ISO = Pattern.compile("\\+?p(?:t?\\d{1,9}(?:[.,]\\d{1,9})?[dhms]){1,4}");

    private static final String FORMAT = "a duration is a number and a unit, such as 500ms, 30s, 5m, 2h or 1d";

    /** As {@link Duration#toString()} writes one, as a word of its own. */
    private static final Pattern ISO =
            Pattern.compile("(?<= )PT(?=\\d)(?:\\d{1,12}H)?(?:\\d\\d?M)?(?:\\d\\d?(?:\\.\\d{1,9})?S)?(?=$|[ :,;)])");

    private Durations() {}

    /**
     * Parses a duration. A number without a unit is in seconds, as for {@code flock} and {@code timeout}. ISO 8601, such as
     * {@code PT10S}, is accepted because Spring Boot reads the same environment variables.
     *
     * @throws IllegalArgumentException if the text is no duration
     */
    public static Duration parse(String text) {
        String typed = text.strip().toLowerCase(Locale.ROOT);
        if (TYPED_ISO.matcher(typed).matches()) return parseIso(typed);
        String withUnit = typed.matches("[\\d.]+") ? typed + "s" : typed;
        if (!WHOLE.matcher(withUnit).matches()) throw new IllegalArgumentException(FORMAT);
        double millis = 0;
        for (Matcher part = PART.matcher(withUnit); part.find(); )
            millis += Double.parseDouble(part.group(1)) * millis(part.group(2));
        return Duration.ofMillis(Math.round(millis));
    }

    private static Duration parseIso(String text) {
        try {
            return Duration.parse(text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(FORMAT, e);
        }
    }

    private static long millis(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s" -> 1000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
    }

    /** Rewrites the durations in a message of the library: {@code PT0.1S} becomes {@code 100ms}. */
    public static String withoutIso(String message) {
        return ISO.matcher(message).replaceAll(found -> {
            Duration duration = Duration.parse(found.group());
            return duration.toSeconds() == 0 ? duration.toMillis() + "ms" : text(duration);
        });
    }

    /** The two largest units: {@code 3d 4h}, {@code 1m 05s}, {@code 12s}; below ten seconds tenths, {@code 0.4s}. */
    public static String text(Duration duration) {
        long seconds = duration.toSeconds();
        if (seconds < 10) return seconds + "." + duration.toMillisPart() / 100 + "s";
        if (seconds < 60) return seconds + "s";
        if (seconds < 3600) return String.format(Locale.ROOT, "%dm %02ds", seconds / 60, seconds % 60);
        if (seconds < 86_400) return String.format(Locale.ROOT, "%dh %02dm", seconds / 3600, seconds / 60 % 60);
        return String.format(Locale.ROOT, "%dd %02dh", seconds / 86_400, seconds / 3600 % 24);
    }
}
