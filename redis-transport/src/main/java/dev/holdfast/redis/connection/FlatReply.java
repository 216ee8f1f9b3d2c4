package dev.holdfast.redis.connection;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts a reply, as a client library returns it, to a flat list of text: integers in decimal, null as {@code ""}. */
public final class FlatReply {

    private FlatReply() {}

    /** The elements of all nested lists, in their order. */
    public static List<String> of(@Nullable Object reply) {
        List<String> flat = new ArrayList<>(4);
        collect(reply, flat);
        return flat;
    }

    private static void collect(@Nullable Object part, List<String> flat) {
        if (part instanceof List<?> parts) parts.forEach(each -> collect(each, flat));
        else if (part instanceof byte[] bytes) flat.add(new String(bytes, StandardCharsets.UTF_8));
        else flat.add(part == null ? "" : part.toString());
    }
}
