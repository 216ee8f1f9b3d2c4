package dev.holdfast.lock.internal;

import java.time.Duration;

/** The TTL of a released name's last fencing token. */
public final class TokenMemory {

    /** The scripts that release a name set this TTL themselves. Any other takes another command. */
    public static final Duration DEFAULT = Duration.ofMinutes(10);

    private TokenMemory() {}
}
