package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Decides when a connection without replies is dead. Silence alone does not show it: the link may be slow or the server stalled,
 * and then a reconnect would only discard the replies that are on their way.
 *
 * <p>So a second connection sends a {@code PING}. If its reply overtakes those of the silent connection, the silent one is dropped.
 * It is also dropped after ten command timeouts of silence: by default 30 s, a whole lease.
 */
final class SilenceWatch {

    private static final int MAX_TIMEOUTS = 10;

    private final TimeSource time;
    private final Duration timeout;
    private final Function<Duration, CompletionStage<CommandConnection>> openAnother;
    private final Runnable dropConnection;

    /** Whether a reply has arrived since the last check. A flag, so that replies do not read the clock. */
    private volatile boolean heard;

    /** The time of the last check that found {@link #heard} set. */
    private volatile long heardAt;

    private volatile boolean silent;
    private volatile boolean probing;
    private long nextProbe;

    SilenceWatch(
            TimeSource time,
            Duration timeout,
            Function<Duration, CompletionStage<CommandConnection>> openAnother,
            Runnable dropConnection) {
        this.time = time;
        this.timeout = timeout;
        this.openAnother = openAnother;
        this.dropConnection = dropConnection;
        this.heardAt = time.nanos();
        this.nextProbe = heardAt;
    }

    /** Ends the silence: a reply has arrived, the connection broke, or no reply is expected any more. */
    void ended() {
        if (!heard) heard = true;
    }

    boolean isSilent() {
        return silent && !heard;
    }

    /**
     * Runs on the timer's thread, several times per command timeout while commands are in flight.
     *
     * @param longestWait the age of the oldest overdue command in nanoseconds; 0 if there is none
     * @param suspicious whether the overdue commands justify a probe
     */
    void check(long longestWait, boolean suspicious) {
        long now = time.nanos();
        if (heard) {
            heardAt = now;
            silent = false;
            heard = false;
        }
        long silence = Math.min(longestWait, now - heardAt);
        silent = suspicious && silence >= timeout.toNanos();
        if (silence >= MAX_TIMEOUTS * timeout.toNanos()) {
            dropConnection.run();
        } else if (silent && !probing && now - nextProbe >= 0) {
            nextProbe = now + timeout.toNanos() / 2;
            probe();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private void probe() {
        probing = true;
        long silentSince = heardAt;
        Futures.ask(() -> openAnother.apply(timeout.multipliedBy(MAX_TIMEOUTS)))
                .thenCompose(other -> other.command(List.of("PING")).whenComplete((reply, failure) -> other.close()))
                .whenComplete((reply, failure) -> {
                    probing = false;
                    boolean replied = failure == null || ServerProbe.isRefusal(failure);
                    if (replied && isSilent() && heardAt == silentSince) dropConnection.run();
                });
    }
}
