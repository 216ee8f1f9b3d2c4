package dev.holdfast.redis;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version and capabilities of a server, as far as scripts and stores depend on them.
 *
 * @param version as the server reports it, such as {@code 7.0.15}
 * @param shebang whether scripts may begin with {@code #!lua} (7.0 and later)
 * @param countsReceivers whether PUBLISH returns the number of all subscribers: true for a single server and for a
 *     primary with replicas, false for a cluster
 * @param cluster whether the server is a node of a Redis Cluster, where a script runs only if all its keys are in the
 *     same {@linkplain Slots slot}
 */
public record ServerTraits(String version, boolean shebang, boolean countsReceivers, boolean cluster) {

    private static final Pattern NUMBERS = Pattern.compile("^(\\d{1,6})\\.(\\d{1,6})");

    /**
     * {@return whether the version is this one or a later one; false if it is unknown}
     *
     * @param major the first number of the version
     * @param minor the second number of the version
     */
    public boolean isAtLeast(int major, int minor) {
        Matcher numbers = NUMBERS.matcher(version);
        if (!numbers.find()) return false;
        int first = Integer.parseInt(numbers.group(1));
        return first > major || (first == major && Integer.parseInt(numbers.group(2)) >= minor);
    }

    /**
     * {@return whether the version is older than this one; false if it is unknown}
     *
     * @param major the first number of the version
     * @param minor the second number of the version
     */
    public boolean isOlderThan(int major, int minor) {
        return NUMBERS.matcher(version).find() && !isAtLeast(major, minor);
    }

    /**
     * Creates the traits of a server that is not in a cluster.
     *
     * @param version as the server reports it; empty if unknown
     * @param shebang whether scripts may begin with {@code #!lua}
     * @param countsReceivers whether the result of {@code PUBLISH} counts all subscribers
     */
    public ServerTraits(String version, boolean shebang, boolean countsReceivers) {
        this(version, shebang, countsReceivers, false);
    }
}
