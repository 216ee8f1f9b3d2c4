package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;

/**
 * Notices that this process stood still although no clock of its machine says so: a virtual machine that was paused may go on
 * with the time at which it stopped. A server's clock has gone on meanwhile.
 *
 * <p>A server clock that was set forward looks the same, so this is only a hint to revalidate. But if it comes with a reconnect
 * to the same server process (by its {@code run_id}), this process may be a clone, and its leases are reported lost.
 *
 * <p>Not thread-safe.
 */
final class ServerClock {

    /** Clocks that are kept right by small steps differ by less. */
    private static final long ADJUSTMENT = Duration.ofMillis(250).toNanos();

    private final CommandConnection server;
    private final Activity activity;
    private final TimeSource time;

    /** How far the server's clock is ahead of ours at the most, by its last answer. */
    private long lead = Long.MAX_VALUE;

    private long lastSent;

    /** The number of reconnects at the last reply; -1 before the first. */
    private long reconnects = -1;

    /** Empty while it is not known. */
    private volatile String runId = "";

    ServerClock(CommandConnection server, Activity activity, TimeSource time) {
        this.server = server;
        this.activity = activity;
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
        long clock = millis * 1_000_000;
        long now = time.nanos();
        long gain = lead == Long.MAX_VALUE ? 0 : clock - now - lead;
        long drift = (now - lastSent) / 100;
        lead = clock - sent;
        lastSent = sent;
        if (reconnects != activity.reconnects()) identifyServer(gain - drift > LeaseHolder.SUSPENSION.toNanos());
        return gain > ADJUSTMENT;
    }

    /** Another server, as after a failover, has another clock, which says nothing about this process. */
    private void identifyServer(boolean suspended) {
        reconnects = activity.reconnects();
        String before = runId;
        runId = "";
        server.command(List.of("INFO", "server")).thenAccept(info -> {
            runId = ServerProbe.field(info, "run_id").orElse("");
            if (suspended && !before.isEmpty() && before.equals(runId)) activity.suspendedBeforeReconnect();
        });
    }
}
