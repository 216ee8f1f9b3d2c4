package dev.holdfast.bench.report;

import java.math.BigDecimal;
import java.util.Locale;

/** Formats numbers for people. */
public final class Numbers {

    private static final int MOST_DECIMALS = 9;

    private Numbers() {}

    /** Three significant digits, or all digits before the point. */
    public static String brief(double value) {
        return text(value, decimals(value));
    }

    /** The same, without the zeros behind the point of a whole number. */
    public static String whole(double value) {
        return brief(value).replaceAll("\\.0+$", "");
    }

    /** As {@link #brief}, with as many more digits as are needed to differ from the other number. */
    public static String briefUnlike(double value, double other) {
        int decimals = decimals(value);
        while (decimals < MOST_DECIMALS && text(value, decimals).equals(text(other, decimals))) decimals++;
        return text(value, decimals);
    }

    /** A time in milliseconds as people write it: {@code 0.5 ms}. */
    public static String millis(double millis) {
        return BigDecimal.valueOf(millis).stripTrailingZeros().toPlainString() + " ms";
    }

    private static int decimals(double value) {
        double size = Math.abs(value);
        if (size >= 100) return 0;
        return size >= 10 ? 1 : 2;
    }

    private static String text(double value, int decimals) {
        if (!Double.isFinite(value)) return "-";
        return String.format(Locale.ROOT, "%,." + decimals + "f", value).replace(',', ' ');
    }
}
