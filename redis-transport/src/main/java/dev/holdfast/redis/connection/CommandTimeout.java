package dev.holdfast.redis.connection;

import java.time.Duration;

/** The command timeout of a transport over a client that belongs to the application. */
public final class CommandTimeout {

    /** As Redisson's, so that no round trip or stall is too long that Redisson rides out. */
    public static final Duration DEFAULT = Duration.ofSeconds(3);

    private static final Duration SHORTEST = Duration.ofMillis(10);
    private static final Duration LONGEST = Duration.ofMinutes(1);

    private CommandTimeout() {}

    /**
     * The timeout that the application has set for its client. The default of this library if it has set none: the client
     * libraries' defaults are made for other commands than those of locks. The same if a transport cannot have that
     * timeout, such as zero for none.
     *
     * @param ofClient the timeout of the client
     * @param untouched the timeout of clients for which none was set
     */
    public static Duration of(Duration ofClient, Duration untouched) {
        boolean usable = ofClient.compareTo(SHORTEST) >= 0 && ofClient.compareTo(LONGEST) <= 0;
        return usable && !ofClient.equals(untouched) ? ofClient : DEFAULT;
    }
}
