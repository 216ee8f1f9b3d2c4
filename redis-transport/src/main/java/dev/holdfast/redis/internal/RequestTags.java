package dev.holdfast.redis.internal;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The tags that requests carry and their replies must repeat, such as {@code #k3x9q1:2s.}. No counter value can pass for a tag, no
 * tag contains another, and the random part tells the clients of a multiplexing proxy apart.
 */
public final class RequestTags {

    private static final String PREFIX =
            "#" + Integer.toUnsignedString(ThreadLocalRandom.current().nextInt(), Character.MAX_RADIX) + ":";

    /** Shared by all runners, because several may use one connection and could receive each other's replies. */
    private static final AtomicLong LAST = new AtomicLong();

    private RequestTags() {}

    /** {@return a tag that this process has not used yet} */
    public static String next() {
        return PREFIX + Long.toString(LAST.incrementAndGet(), Character.MAX_RADIX) + ".";
    }

    /**
     * {@return whether an argument is a tag of this process}
     *
     * @param argument the last argument of a command
     */
    public static boolean isTag(String argument) {
        return argument.startsWith(PREFIX);
    }
}
