package dev.holdfast.examples.demo.orders;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Turns the fields of one row into an order.
 *
 * @param width how many fields a row has
 * @param positions where those of the columns are
 */
record OrderRow(int width, List<Integer> positions) {

    static final List<String> COLUMNS = List.of("order", "account", "item", "quantity", "cents");

    static final int MAX_TEXT = 64;
    static final int MAX_QUANTITY = 1_000;
    static final long MAX_CENTS = 100_000_000;

    /** Without a header: the five columns in their usual order. */
    static final OrderRow PLAIN = new OrderRow(COLUMNS.size(), List.of(0, 1, 2, 3, 4));

    private static final Pattern SPACES = Pattern.compile("[\\s\\p{Z}]+");

    /** An order may say "order" somewhere, but not that and the other columns' names. */
    static boolean isHeader(List<String> fields) {
        return names(fields).stream().filter(COLUMNS::contains).count() >= 3;
    }

    private static List<String> names(List<String> header) {
        return header.stream().map(name -> plain(name).toLowerCase(Locale.ROOT)).toList();
    }

    /** @throws MalformedRowException if a column is missing */
    static OrderRow of(List<String> header) throws MalformedRowException {
        List<Integer> positions = COLUMNS.stream().map(names(header)::indexOf).toList();
        int missing = positions.indexOf(-1);
        if (missing >= 0) {
            throw new MalformedRowException("the header has no column \"" + COLUMNS.get(missing) + '"');
        }
        return new OrderRow(header.size(), positions);
    }

    /**
     * Makes an order of a row.
     *
     * @param fields as many as {@link #width}
     * @param separator what was between them
     */
    Order parse(List<String> fields, char separator) throws MalformedRowException {
        return new Order(
                text(fields, 0),
                text(fields, 1),
                text(fields, 2),
                (int) number(fields, 3, separator, 1, MAX_QUANTITY),
                number(fields, 4, separator, 0, MAX_CENTS));
    }

    private String value(List<String> fields, int column) throws MalformedRowException {
        String value = plain(fields.get(positions.get(column)));
        if (value.isEmpty()) throw new MalformedRowException(COLUMNS.get(column) + " is empty");
        return value;
    }

    private String text(List<String> fields, int column) throws MalformedRowException {
        String name = COLUMNS.get(column);
        String value = value(fields, column);
        if (value.length() > MAX_TEXT) {
            throw new MalformedRowException(
                    name + " has " + value.length() + " characters instead of 1 to " + MAX_TEXT);
        }
        if (value.indexOf('\uFFFD') >= 0) {
            throw new MalformedRowException(name + " \"" + shortened(value)
                    + "\" is in another encoding: save the file as UTF-8, or set its encoding with --encoding");
        }
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new MalformedRowException(name + " \"" + shortened(value) + "\" has control characters");
        }
        return value;
    }

    private long number(List<String> fields, int column, char separator, long min, long max)
            throws MalformedRowException {
        String name = COLUMNS.get(column);
        String value = value(fields, column);
        try {
            long number = WholeNumber.read(value, separator == ',');
            if (number >= min && number <= max) return number;
        } catch (MalformedRowException ambiguous) {
            throw new MalformedRowException(name + ' ' + ambiguous.getMessage());
        } catch (NumberFormatException | ArithmeticException notWhole) {
            // reported below, like a number out of range
        }
        throw new MalformedRowException(
                name + " \"" + shortened(value) + "\" is not a whole number from " + min + " to " + max);
    }

    /**
     * One name for what looks the same, as accounts and items are locked by their names: letters with accents are one
     * character, and any space, tab or line break is one space.
     */
    private static String plain(String value) {
        int i = 0;
        while (i < value.length() && value.charAt(i) > ' ' && value.charAt(i) < 0x7F) i++;
        if (i == value.length()) return value;
        return SPACES.matcher(Normalizer.normalize(value, Normalizer.Form.NFC))
                .replaceAll(" ")
                .strip();
    }

    private static String shortened(String value) {
        String oneLine = value.replaceAll("\\p{Cntrl}", "?");
        return oneLine.length() <= 20 ? oneLine : oneLine.substring(0, 20) + "...";
    }
}
