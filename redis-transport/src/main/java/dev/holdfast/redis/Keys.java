package dev.holdfast.redis;

/**
 * The names of all keys and channels. All keys of one name share the hash tag {@code {NAME}} and so the cluster slot.
 * Braces and percent signs inside a name are escaped as {@code %7B}, {@code %7D} and {@code %25}, so that no name can
 * end its tag early or be mistaken for another.
 */
public final class Keys {

    /** Identifies the first layout of keys and messages. A different layout needs a different prefix. */
    private static final String LAYOUT = "holdfast:";

    private static final String KEY_PREFIX = LAYOUT + "{";
    private static final String CHANNEL_PREFIX = LAYOUT + "client:";
    private static final String MEETING_PREFIX = LAYOUT + "meeting:";

    private Keys() {}

    /**
     * {@return the key for the {@code kind} of data of a name: {@code holdfast:{NAME}:kind}}
     *
     * @param name the name as the application gave it
     * @param kind the last part of the key
     */
    public static String of(String name, String kind) {
        // Without a call between its parts, the JVM builds the text in one piece.
        String tag = escape(name);
        return KEY_PREFIX + tag + "}:" + kind;
    }

    /**
     * Extracts the name from a key made by {@link #of}, in any {@linkplain NamespacedTransport namespace}.
     *
     * @param key a key of this library
     * @return the name as the application gave it
     * @throws IllegalArgumentException if {@code key} was not made by {@link #of}
     */
    public static String nameOf(String key) {
        // Neither a namespace nor an escaped name contains a brace.
        int tag = key.indexOf('{') + 1;
        int end = key.indexOf("}:");
        if (end < tag || !key.startsWith(KEY_PREFIX, tag - KEY_PREFIX.length()))
            throw new IllegalArgumentException("not a key of this library");
        return unescape(key.substring(tag, end));
    }

    /**
     * {@return the suffix of every key made by {@link #of} for {@code kind}}
     *
     * @param kind the last part of the keys
     */
    public static String endOf(String kind) {
        return "}:" + kind;
    }

    /**
     * {@return a SCAN pattern for the keys of all names that begin with {@code prefix}}
     *
     * @param prefix taken literally, also where it contains characters of patterns
     */
    public static String patternOf(String prefix) {
        return KEY_PREFIX + escape(prefix).replaceAll("[\\\\*?\\[\\]]", "\\\\$0") + "*";
    }

    /**
     * {@return the channel on which a client is notified of its grants} With an empty id, the prefix of all such
     * channels.
     *
     * @param clientId the client's id
     */
    public static String channel(String clientId) {
        return CHANNEL_PREFIX + clientId;
    }

    /**
     * {@return the channel on which a client is notified of changes to its latches and barriers}
     *
     * @param clientId the client's id
     */
    public static String meetingChannel(String clientId) {
        return MEETING_PREFIX + clientId;
    }

    private static String escape(String name) {
        if (name.indexOf('%') < 0 && name.indexOf('{') < 0 && name.indexOf('}') < 0) return name;
        return name.replace("%", "%25").replace("{", "%7B").replace("}", "%7D");
    }

    private static String unescape(String tag) {
        if (tag.indexOf('%') < 0) return tag;
        return tag.replace("%7B", "{").replace("%7D", "}").replace("%25", "%");
    }
}
