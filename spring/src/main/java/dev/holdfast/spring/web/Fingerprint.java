package dev.holdfast.spring.web;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.charset.Charset;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * What a retry has in common with the body of the first request.
 *
 * @param value independent of the order of form fields, and of multipart boundaries
 * @param legacy as older versions compute it; must never change
 */
record Fingerprint(String value, String legacy) {

    /** The limit for a body that has to be kept in memory until the handler reads it. */
    static final int MAX_BODY = 10 << 20;

    /** Of a multipart body that Spring does not parse. A retry has another boundary. */
    static String withoutBoundary(byte[] body, @Nullable String boundary) {
        String text = new String(body, ISO_8859_1);
        return digest(boundary == null ? text : text.replace("--" + boundary.replace("\"", ""), "--"));
    }

    /** The order of the names does not matter. That of the values of one name does, since they are bound to a list. */
    static String ofFields(Map<String, ? extends List<? extends @Nullable String>> fields) {
        List<String> parts = new ArrayList<>();
        new TreeMap<>(fields).forEach((name, values) -> parts.addAll(List.of(name, ofAll(values))));
        return ofAll(parts);
    }

    /** Lengths keep the texts apart, whatever they contain. */
    static String ofAll(List<? extends @Nullable String> texts) {
        StringBuilder all = new StringBuilder();
        for (String text : texts) all.append(text == null ? "-" : text.length() + ":" + text);
        return digest(all.toString());
    }

    /** Parses a query or a form. A name without an equals sign has the value null. */
    static Map<String, List<@Nullable String>> fields(@Nullable String encoded, Charset charset) {
        Map<String, List<@Nullable String>> fields = new LinkedHashMap<>();
        for (String pair : StringUtils.tokenizeToStringArray(encoded, "&")) {
            int equals = pair.indexOf('=');
            fields.computeIfAbsent(
                            decoded(equals < 0 ? pair : pair.substring(0, equals), charset), k -> new ArrayList<>())
                    .add(equals < 0 ? null : decoded(pair.substring(equals + 1), charset));
        }
        return fields;
    }

    private static String decoded(String text, Charset charset) {
        try {
            return URLDecoder.decode(text, charset);
        } catch (IllegalArgumentException malformed) {
            return text;
        }
    }

    static String digest(String text) {
        return digest(text.getBytes(UTF_8));
    }

    static String digest(byte[] content) {
        return HexFormat.of().formatHex(sha256().digest(content));
    }

    static String hex(MessageDigest digest) {
        return HexFormat.of().formatHex(digest.digest());
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
