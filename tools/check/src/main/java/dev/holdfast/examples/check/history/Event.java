package dev.holdfast.examples.check.history;

/**
 * A line of a history: six columns with tabs between them.
 *
 * @param at microseconds since the run began, by the clock that all processes of a machine share
 * @param who {@code 2.5} for thread 5 of client 2; {@code resource}; {@code run}
 * @param name of the lock or counter, as {@code SUBJECT/NAME}
 * @param number see {@link What}
 * @param text see {@link What}
 */
public record Event(long at, String who, What what, String name, long number, String text) {

    private static final int COLUMNS = 6;

    /**
     * Reads a line.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static Event parse(String line) {
        String[] columns = line.split("\t", -1);
        if (columns.length != COLUMNS) {
            throw new IllegalArgumentException("has " + columns.length + " columns and not " + COLUMNS);
        }
        What what = What.valueOf(columns[2].toUpperCase(java.util.Locale.ROOT));
        // The same few words stand in all lines.
        return new Event(
                Long.parseLong(columns[0]),
                columns[1].intern(),
                what,
                columns[3].intern(),
                Long.parseLong(columns[4]),
                columns[5].intern());
    }

    /** The line, without its end. */
    String line() {
        return at + "\t" + who + '\t' + what + '\t' + name + '\t' + number + '\t' + text.replaceAll("\\s+", " ");
    }

    /** What stands before the slash of the name: the lock or counter that is put to the test. */
    public String subject() {
        int slash = name.indexOf('/');
        return slash < 0 ? "" : name.substring(0, slash);
    }

    /** The client, without its thread. */
    public String client() {
        int dot = who.indexOf('.');
        return dot < 0 ? who : who.substring(0, dot);
    }
}
