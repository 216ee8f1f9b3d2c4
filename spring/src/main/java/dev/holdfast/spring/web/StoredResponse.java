package dev.holdfast.spring.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A complete response: what is stored, what is replayed, and what a refusal consists of.
 *
 * <p>Stored as lines: the request's fingerprint, the status, {@code name:value} for each header, an empty line, and the body.
 * Header values are URL-encoded, except in {@linkplain Terms unscoped} entries.
 *
 * @param headers one entry for each value
 * @param body in Base64
 */
record StoredResponse(int status, List<Header> headers, String body) {

    record Header(String name, String value) {}

    /** The most that fits into a stored result in Base64. */
    static final int MAX_BODY = 768 << 10;

    /** These belong to one connection or one moment, or are secrets of the first response. */
    private static final Set<String> NOT_STORED =
            Set.of("connection", "content-length", "date", "keep-alive", "set-cookie", "transfer-encoding");

    private static final Pattern HEADER_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

    static StoredResponse of(int status, List<Header> headers, byte[] body) {
        return new StoredResponse(status, headers, Base64.getEncoder().encodeToString(body));
    }

    /** The headers that the handler has set or changed. Filters and interceptors set theirs again for each replay. */
    static List<Header> changed(Map<String, List<String>> before, Map<String, List<String>> after) {
        List<Header> headers = new ArrayList<>();
        after.forEach((name, values) -> {
            boolean describesBody = name.equalsIgnoreCase("content-type") || name.equalsIgnoreCase("content-encoding");
            if (isStored(name) && (describesBody || !values.equals(before.get(name))))
                values.forEach(value -> headers.add(new Header(name, value)));
        });
        return headers;
    }

    private static boolean isStored(String name) {
        return HEADER_NAME.matcher(name).matches() && !NOT_STORED.contains(name.toLowerCase(Locale.ROOT));
    }

    StoredResponse without(String header) {
        return new StoredResponse(
                status,
                headers.stream()
                        .filter(each -> !each.name.equalsIgnoreCase(header))
                        .toList(),
                body);
    }

    byte[] content() {
        return Base64.getDecoder().decode(body);
    }

    /** Sets the first value of each header, and adds the others. Line breaks become spaces, as Tomcat sends them. */
    void headers(BiConsumer<String, String> set, BiConsumer<String, String> add) {
        Set<String> names = new HashSet<>();
        for (Header header : headers)
            (names.add(header.name.toLowerCase(Locale.ROOT)) ? set : add).accept(header.name, oneLine(header.value));
    }

    private static String oneLine(String value) {
        return value.replace('\r', ' ').replace('\n', ' ');
    }

    String encode(String fingerprint) {
        StringBuilder text = new StringBuilder(fingerprint + '\n' + status + '\n');
        for (Header header : headers) text.append(header.name + ':' + URLEncoder.encode(header.value, UTF_8) + '\n');
        return text.append('\n').append(body).toString();
    }

    static String unescape(String value) {
        return URLDecoder.decode(value, UTF_8);
    }

    /** Whether an unscoped entry only duplicates a scoped one. A plus sign before the status marks it. */
    static boolean isCopy(@Nullable String entry) {
        return entry != null && entry.startsWith("+", entry.indexOf('\n') + 1);
    }

    /**
     * What a request with this fingerprint gets for a stored entry. A line that is no header is what older versions made of a
     * line break in a value, and is dropped.
     *
     * @param entry null if an older version had no response to store
     */
    static StoredResponse replay(@Nullable String entry, String fingerprint, UnaryOperator<String> unescape) {
        if (entry == null) return Problem.NO_RESPONSE.response();
        List<String> lines = List.of(entry.split("\n", -1));
        if (!lines.get(0).equals(fingerprint)) return Problem.OTHER_REQUEST.response();
        List<Header> headers = new ArrayList<>();
        for (String line : lines.subList(2, lines.size() - 1)) {
            String name = line.substring(0, Math.max(0, line.indexOf(':')));
            if (isStored(name)) headers.add(new Header(name, unescape.apply(line.substring(name.length() + 1))));
        }
        headers.add(new Header("Idempotent-Replayed", "true"));
        return new StoredResponse(Integer.parseInt(lines.get(1)), headers, lines.get(lines.size() - 1));
    }
}
