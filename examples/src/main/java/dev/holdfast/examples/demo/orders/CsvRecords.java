package dev.holdfast.examples.demo.orders;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Cuts text into records. A record may go on over several lines, within quotes. A quote that is never closed costs one line, not
 * the rest of the file.
 *
 * <p>Not safe for use by several threads.
 */
final class CsvRecords {

    static final int MAX_LENGTH = 4_096;

    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

    /** The first line of a file that is made for Excel. */
    private static final Pattern NAMED_SEPARATOR = Pattern.compile("\"?sep=(.)\"?", Pattern.CASE_INSENSITIVE);

    private final Iterator<String> in;
    private final List<String> ahead = new ArrayList<>();
    private char separator = SEPARATORS.get(0);
    private String line = "";
    private List<String> start = List.of();
    private int next = 1;
    private int number;

    CsvRecords(Iterator<String> in) {
        this.in = in;
    }

    /** Goes to the next line that is not empty; false if there is none. */
    boolean advance() {
        for (String read = take(); read != null; read = take()) {
            number = next - 1;
            // Also in the middle, where files were put together.
            line = read.startsWith("\uFEFF") ? read.substring(1) : read;
            Matcher named = NAMED_SEPARATOR.matcher(line);
            if (number == 1 && named.matches()) separator = named.group(1).charAt(0);
            else if (!line.isBlank()) {
                start = cut(line, separator, true);
                return true;
            }
        }
        return false;
    }

    /** That of the record's first line, from 1. */
    int number() {
        return number;
    }

    char separator() {
        return separator;
    }

    /** What the record's first line holds; nothing if it is no CSV. */
    List<String> start() {
        return start;
    }

    /** Changes the separator if only another one makes of this line what is looked for. */
    void findSeparator(Predicate<List<String>> wanted) {
        if (wanted.test(start)) return;
        for (char other : SEPARATORS) {
            List<String> fields = cut(line, other, true);
            if (wanted.test(fields)) {
                separator = other;
                start = fields;
                return;
            }
        }
    }

    /**
     * The fields of the record that begins with this line.
     *
     * @param width how many there should be
     */
    List<String> fields(int width) throws MalformedRowException {
        if (line.indexOf('\0') >= 0)
            throw new MalformedRowException(
                    "has NUL characters: save the file as UTF-8, or set its encoding with --encoding");
        if (line.length() > MAX_LENGTH) throw new MalformedRowException("longer than " + MAX_LENGTH + " characters");
        List<String> fields = line.indexOf('"') < 0 ? start : cut(line, separator, false);
        if (fields.isEmpty()) fields = continued(width);
        if (fields.isEmpty()) throw new MalformedRowException("a quote is not closed, or not at the end of its field");
        if (fields.size() != width) throw new MalformedRowException(mismatch(fields.size(), width));
        return fields;
    }

    private String mismatch(int found, int width) {
        for (char other : SEPARATORS) {
            if (other != separator && cut(line, other, true).size() == width)
                return "columns are separated by " + name(other) + " instead of " + name(separator);
        }
        return "fields: " + found + " instead of " + width + ", separated by " + name(separator);
    }

    private static String name(char separator) {
        return separator == '\t' ? "tabs" : "'" + separator + "'";
    }

    /** With the lines that follow, up to the one that closes the quote; nothing if that makes no record. */
    private List<String> continued(int width) {
        StringBuilder record = new StringBuilder(line);
        for (int more = 1; ; more++) {
            String following = ahead(more);
            if (following == null || record.length() + following.length() >= MAX_LENGTH) return List.of();
            record.append('\n').append(following);
            if (following.indexOf('"') < 0 || isOpen(record.toString())) continue;
            List<String> fields = cut(record.toString(), separator, false);
            if (fields.size() != width) return List.of();
            ahead.subList(0, more).clear();
            next += more;
            return fields;
        }
    }

    private boolean isOpen(String record) {
        return cut(record, separator, false).isEmpty()
                && !cut(record, separator, true).isEmpty();
    }

    /**
     * The fields; nothing if it is no CSV.
     *
     * @param open whether the last quote may lack its end
     */
    private static List<String> cut(String record, char by, boolean open) {
        try {
            return CsvReader.builder()
                    .fieldSeparator(by)
                    .allowUnclosedQuote(open)
                    .ofSingleCsvRecord(record)
                    .getFields();
        } catch (CsvParseException | IllegalArgumentException notCsv) {
            return List.of();
        }
    }

    private @Nullable String take() {
        String taken = ahead(1);
        if (taken != null) {
            ahead.remove(0);
            next++;
        }
        return taken;
    }

    /** The line after so many; null beyond the end. */
    private @Nullable String ahead(int lines) {
        while (ahead.size() < lines) {
            if (!in.hasNext()) return null;
            ahead.add(in.next());
        }
        return ahead.get(lines - 1);
    }
}
