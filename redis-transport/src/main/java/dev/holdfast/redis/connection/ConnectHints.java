package dev.holdfast.redis.connection;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names the configuration mistakes behind connect failures whose own text does not. */
final class ConnectHints {

    static final String USE_SENTINEL =
            "use redis-sentinel://HOST:PORT#PRIMARY_NAME (rediss-sentinel:// with TLS), or your client's Sentinel configuration";

    static final String ALIGN_NETTY = "; the class path probably mixes Netty 4.1 and 4.2. To stay on Netty 4.1, add"
            + " the dependency io.lettuce:lettuce-core:6.8.2.RELEASE and import io.netty:netty-bom in your"
            + " application's 4.1 version or a newer 4.1 version; otherwise import the newest io.netty:netty-bom 4.2";

    private static final Pattern NETTY = Pattern.compile("io[./]netty[./]");

    /** How Lettuce and Jedis report a reply that is not RESP. Redisson quotes the reply. */
    private static final String BAD_REPLY = "(Invalid first byte: -?\\d+ \\(|Unknown reply: )";

    private static final Pattern NOT_RESP = Pattern.compile(BAD_REPLY);

    /** A status line or bare HTML; Netty's TLS handler prints "HTTP/" in hex. */
    private static final Pattern HTTP = Pattern.compile(BAD_REPLY + "[H<]|not an SSL/TLS record: 485454502f");

    private static final Pattern NO_DATA_COMMAND = Pattern.compile("(?i)unknown command .(SELECT|CLUSTER).$");
    private static final Pattern NO_SENTINEL_COMMAND = Pattern.compile("(?i)unknown command .SENTINEL.$");

    private ConnectHints() {}

    /** The error in the cause chain that shows incompatible Netty jars, if any. */
    static @Nullable Throwable nettyConflict(@Nullable Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (!(each instanceof LinkageError)) continue;
            // Not every linkage error names the class in its message.
            StackTraceElement[] frames = each.getStackTrace();
            String thrower = frames.length == 0 ? "" : frames[0].getClassName();
            if (NETTY.matcher(each.getMessage() + " " + thrower).find()) return each;
        }
        return null;
    }

    /** Explains the message of a client library's exception. */
    static String ofClientError(String text) {
        if (HTTP.matcher(text).lookingAt()) return "the reply looks like HTTP, not the Redis protocol; check the port";
        if (NOT_RESP.matcher(text).lookingAt()) return "the reply is not in the Redis protocol; check the port";
        // A TLS port resets a connection that does not start with a TLS handshake.
        // Netty's native transport names the system call first.
        return text.contains("Connection reset")
                ? text + "; a port for TLS does so unless the URI begins with rediss:"
                : text;
    }

    /** Explains a message that ends with a server's error. Idempotent. */
    static String ofRefusal(String text) {
        if (NO_DATA_COMMAND.matcher(text).find()) return text + "; if this is a Sentinel, " + USE_SENTINEL;
        if (NO_SENTINEL_COMMAND.matcher(text).find())
            return text + "; this is not a Sentinel, whose default port is 26379";
        return text;
    }
}
