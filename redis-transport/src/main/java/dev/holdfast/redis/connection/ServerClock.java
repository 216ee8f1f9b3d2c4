package dev.holdfast.redis.connection;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;

/**
 * Notices that this process stood still although no clock of its machine says so: a virtual machine that was paused may go on
 * with the time at which it stopped. A server's clock has gone on meanwhile.
 *
 * <p>A server clock that was set forward looks the same. Nobody must rely on the answer for more than a hint to ask.
 *
 * <p>Not thread-safe.
 */
final class ServerClock {

    /** Clocks that are kept right by small steps differ by less. */
    private static final long ADJUSTMENT = Duration.ofMillis(250).toNanos();

    private final TimeSource time;

    /** How far the server's clock is ahead of ours at the most, by its last answer. */
    private long lead = Long.MAX_VALUE;

    ServerClock(TimeSource time) {
        this.time = time;
    }

    /**
     * Whether this process seems to have stood still since the last answer.
     *
     * @param sent when the question was sent, on the monotonic clock
     * @param millis the server's clock when it answered; 0 if it does not tell
     */
    boolean hasPassedUs(long sent, long millis) {
        if (millis == 0) return false;
        long server = millis * 1_000_000;
        boolean passed = lead != Long.MAX_VALUE && server - time.nanos() - lead > ADJUSTMENT;
        lead = server - sent;
        return passed;
    }
}
