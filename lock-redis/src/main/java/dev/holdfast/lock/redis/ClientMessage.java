package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.redis.Keys;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A message on a client's channel: a grant, {@code OWNER GRANT KEY}, where earlier releases may write a {@code +} before
 * the number; the news that an owner is next, behind a grant that
 * is not confirmed yet, {@code next OWNER CLAIM KEY}; a revocation, {@code revoked OWNER BY KEY}; the news that another
 * owner wants what this one may only retain, {@code wanted OWNER BY WAITS KEY}; the answer that it is in use, {@code used
 * OWNER 0 KEY}; or a message from another client, {@code say TEXT}. Only the key and the text may contain spaces. Older releases ignore what they do not
 * know.
 */
record ClientMessage(String name, OwnerId owner, long number) {

    static final String CLIENT_MESSAGE = "say ";
    private static final String REVOCATION = "revoked ";
    private static final String NEXT = "next ";
    private static final String WANTED = "wanted ";
    private static final String IN_USE = "used ";

    /** The author of a revocation by a reclaim. No forced release has it, because URL encoding leaves letters alone. */
    private static final String BY_RECLAIM = "%66ailover";

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.lock.redis");

    /** No claim is longer than that. */
    private static final long LONGEST_CLAIM = 60_000;

    private record Revocation(String name, OwnerId owner, String by) {}

    private record Want(String name, OwnerId owner, OwnerId by, boolean waits) {}

    static String inUse(OwnerId owner, String lock) {
        return IN_USE + owner.text() + " 0 " + lock;
    }

    /**
     * Passes a message to the listener. Anybody may publish anything, so an invalid message is ignored; a lost
     * message is harmless, as clients also poll.
     */
    static void deliver(String message, GrantListener listener) {
        if (message.startsWith(CLIENT_MESSAGE)) {
            listener.heard(message.substring(CLIENT_MESSAGE.length()));
        } else if (message.startsWith(REVOCATION)) {
            Revocation parsed = revocation(message);
            if (parsed != null) listener.revoked(parsed.name, parsed.owner, parsed.by);
        } else if (message.startsWith(WANTED)) {
            Want parsed = want(message);
            if (parsed != null) listener.wanted(parsed.name, parsed.owner, parsed.by, parsed.waits);
        } else if (message.startsWith(IN_USE)) {
            ClientMessage parsed = parse(message.substring(IN_USE.length()));
            if (parsed != null) listener.inUse(parsed.name, parsed.owner);
        } else if (message.startsWith(NEXT)) {
            ClientMessage parsed = parse(message.substring(NEXT.length()));
            if (parsed != null) listener.isNext(parsed.name, parsed.owner, Duration.ofMillis(parsed.claim()));
        } else {
            ClientMessage parsed = parse(message);
            if (parsed != null) listener.granted(parsed.name, parsed.owner, parsed.number);
        }
    }

    private long claim() {
        return Math.max(0, Math.min(number, LONGEST_CLAIM));
    }

    private static @Nullable ClientMessage parse(String message) {
        String[] parts = message.split(" ", 3);
        try {
            if (parts.length != 3) throw new IllegalArgumentException("not a message of three parts");
            return new ClientMessage(Keys.nameOf(parts[2]), OwnerId.parse(parts[0]), Long.parseLong(parts[1]));
        } catch (IllegalArgumentException e) {
            return ignored();
        }
    }

    private static @Nullable Revocation revocation(String message) {
        String[] parts = message.split(" ", 4);
        try {
            if (parts.length != 4) throw new IllegalArgumentException("not a revocation of four parts");
            String by = parts[2].equals(BY_RECLAIM) ? "" : URLDecoder.decode(parts[2], StandardCharsets.UTF_8);
            return new Revocation(Keys.nameOf(parts[3]), OwnerId.parse(parts[1]), by);
        } catch (IllegalArgumentException e) {
            return ignored();
        }
    }

    private static @Nullable Want want(String message) {
        String[] parts = message.split(" ", 5);
        try {
            if (parts.length != 5) throw new IllegalArgumentException("not a message of five parts");
            return new Want(
                    Keys.nameOf(parts[4]), OwnerId.parse(parts[1]), OwnerId.parse(parts[2]), parts[3].equals("1"));
        } catch (IllegalArgumentException e) {
            return ignored();
        }
    }

    private static <T> @Nullable T ignored() {
        LOG.log(System.Logger.Level.DEBUG, "a message that is none of ours was ignored");
        return null;
    }
}
