package dev.holdfast.cli.text;

import java.util.regex.Pattern;

/**
 * Makes text from elsewhere safe for a terminal. Names, hosts and threads come from whoever may write to Redis: a
 * control character could move the cursor, colour the screen, or type into the shell.
 */
public final class PlainText {

    private static final Pattern SENTINEL_PASSWORD = Pattern.compile("(?i)(sentinelPassword=)[^\\s#]+");

    /** A word up to its scheme, then user and password. Each word is tried once. */
    private static final Pattern LOGIN = Pattern.compile("(?<!\\S)((?>\\S*?\\w://))\\S*@");

    /** The same in a word without a scheme, which may be in quotes or the value of an option. */
    private static final Pattern BARE_LOGIN = Pattern.compile("(?<!\\S)(?!\\S*://)('?+(?:--[\\w-]++=)?+)\\S+@");

    /** As in a connection string of Azure. */
    private static final Pattern PASSWORD_OPTION = Pattern.compile("(?i)(\\bpassword=)\\S+");

    private PlainText() {}

    /** Replaces everything that is not shown as itself, such as control characters, by its number: {@code \x1b}. */
    public static String of(String text) {
        if (text.codePoints().allMatch(PlainText::isShown)) return text;
        StringBuilder shown = new StringBuilder(text.length() + 16);
        text.codePoints().forEach(each -> {
            if (isShown(each)) shown.appendCodePoint(each);
            else shown.append(String.format(each < 0x100 ? "\\x%02x" : "\\u%04x", each));
        });
        return shown.toString();
    }

    /** Whether a terminal shows the character as itself, and does nothing else. */
    public static boolean isShown(int codePoint) {
        if (codePoint >= ' ' && codePoint < 0x7f) return true;
        return switch (Character.getType(codePoint)) {
            // FORMAT has the characters that turn the direction of the text around them.
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }

    /** As {@link #of}, line by line, and without the users and passwords of an address that is repeated in it. */
    public static String message(String text) {
        String masked =
                LOGIN.matcher(SENTINEL_PASSWORD.matcher(text).replaceAll("$1…")).replaceAll("$1…@");
        return String.join("\n", masked.lines().map(PlainText::of).toList());
    }

    /** For a text that repeats arguments which were not understood. Any of them may be an address without a scheme. */
    public static String withoutBareLogins(String text) {
        return BARE_LOGIN
                .matcher(PASSWORD_OPTION.matcher(text).replaceAll("$1…"))
                .replaceAll("$1…@");
    }

    /** The text as one word of a shell command, for a message that suggests one. */
    public static String shellWord(String text) {
        return text.matches("[\\w:./@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** How many columns a terminal needs for the text. */
    public static int width(String text) {
        return text.codePoints().map(PlainText::width).sum();
    }

    private static int width(int codePoint) {
        if (codePoint < 0x300) return 1;
        int type = Character.getType(codePoint);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK) return 0;
        boolean wide = Character.isIdeographic(codePoint)
                || (codePoint >= 0x1100 && codePoint <= 0x115f)
                || (codePoint >= 0x3000 && codePoint <= 0x30ff)
                || (codePoint >= 0xac00 && codePoint <= 0xd7a3)
                || (codePoint >= 0xff00 && codePoint <= 0xff60)
                || (codePoint >= 0x1f300 && codePoint <= 0x1faff);
        return wide ? 2 : 1;
    }

    /** Shortens the text to this many columns; an ellipsis shows that something is missing. */
    public static String cut(String text, int columns) {
        if (width(text) <= columns) return text;
        StringBuilder start = new StringBuilder();
        int used = 1;
        for (int each : text.codePoints().toArray()) {
            used += width(each);
            if (used > columns) break;
            start.appendCodePoint(each);
        }
        return start.append('…').toString();
    }
}
