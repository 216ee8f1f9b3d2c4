package dev.holdfast.spring.web;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of the request header: a string item of RFC 8941, whose parameters are ignored. Many clients send the key without
 * quotes, which is accepted too.
 *
 * @param legacy as older versions read it: without its outer quotes, and otherwise unparsed
 */
record IdempotencyKey(String value, String legacy) {

    static final String HEADER = "Idempotency-Key";

    private static final int MAX_LENGTH = 255;

    /** Room for a key of escaped characters, and parameters. */
    private static final int MAX_HEADER = 1024;

    private static final String CHARACTERS = "(?:[ !#-\\[\\]-~]|\\\\[\"\\\\])*+";
    private static final String BARE_ITEM = "-?\\d{1,12}\\.\\d{1,3}|-?\\d{1,15}|\"" + CHARACTERS
            + "\"|[A-Za-z*][\\w!#$%&'*+.^`|~:/-]*+|:[A-Za-z0-9+/=]*+:|\\?[01]";
    private static final Pattern ITEM =
            Pattern.compile("\"(" + CHARACTERS + ")\"(?:; *[a-z*][a-z0-9_.*-]*+(?:=(?:" + BARE_ITEM + "))?)*+");
    private static final Pattern UNQUOTED = Pattern.compile("[!#-~][!-~]*");

    static boolean isAbsent(List<String> lines) {
        return lines.stream().allMatch(String::isBlank);
    }

    /** Null if the header's lines are not one key. */
    static @Nullable IdempotencyKey parse(List<String> lines) {
        if (lines.size() != 1 || lines.get(0).length() > MAX_HEADER) return null;
        String text = lines.get(0).strip();
        Matcher item = ITEM.matcher(text);
        boolean quoted = item.matches();
        if (!quoted && !UNQUOTED.matcher(text).matches()) return null;
        String value = quoted ? item.group(1).replaceAll("\\\\(.)", "$1") : text;
        if (value.isEmpty() || value.length() > MAX_LENGTH) return null;
        return new IdempotencyKey(value, quoted && text.endsWith("\"") ? text.substring(1, text.length() - 1) : text);
    }
}
