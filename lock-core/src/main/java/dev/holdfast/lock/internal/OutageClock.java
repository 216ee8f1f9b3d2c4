package dev.holdfast.lock.internal;

import dev.holdfast.lock.HoldfastException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long calls to one server have kept failing. A reply ends the outage, and so does a default retry timeout
 * without a failed call. While the server refuses only writes, the reply to a read does not end it.
 *
 * <p>Only a transport knows which server a request went to, and only a client knows whether a caller waits for it. So a transport
 * {@linkplain #attachTo attaches} the server's clock to each failure, which passes through any wrapper, and {@link Retries} records
 * the failure on it. Thread-safe.
 */
public final class OutageClock {

    private static final long LONG = Retries.DEFAULT_PATIENCE.toNanos();

    /** One failure counts for a default command timeout at most: this process may have been paused since the request. */
    private static final long LONGEST_REQUEST = Duration.ofSeconds(3).toNanos();

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 8;

    private static final FailureAccess FAILURES = FailureAccess.get();

    /** The time from the first failed request to the latest failure. */
    private record Outage(long began, long lastFailure, boolean writesOnly) {}

    /**
     * The server that a failure came from.
     *
     * @param clock the server's clock
     * @param writesOnly whether the server refused a write, but serves reads
     */
    public record Source(OutageClock clock, boolean writesOnly) {}

    private final AtomicReference<@Nullable Outage> outage = new AtomicReference<>();

    /** Creates the clock of a server that works. */
    public OutageClock() {}

    /** The server has executed a request. */
    public void recordReply(boolean readOnly) {
        Outage known = outage.get();
        if (known != null && !(readOnly && known.writesOnly)) outage.set(null);
    }

    /** Marks a transient failure as one of this server, unless a lower layer has named the server already. */
    public void attachTo(Throwable failure, boolean writesOnly) {
        if (failure instanceof HoldfastException own && Failures.isTransient(own) && sourceOf(own) == null)
            FAILURES.setSource(own, new Source(this, writesOnly));
    }

    static @Nullable Source sourceOf(Throwable failure) {
        Throwable each = failure;
        for (int depth = 0; each != null && depth < MAX_CAUSES; depth++, each = each.getCause()) {
            Source source = each instanceof HoldfastException own ? FAILURES.source(own) : null;
            if (source != null) return source;
        }
        return null;
    }

    void recordFailure(long sentAt, long now, boolean writesOnly) {
        long from = now - Math.min(now - sentAt, LONGEST_REQUEST);
        outage.updateAndGet(known ->
                new Outage(known == null || from - known.lastFailure >= LONG ? from : known.began, now, writesOnly));
    }

    /** Whether the current outage had outlasted the default retry timeout at this time. */
    boolean wasLongAt(long time) {
        Outage known = outage.get();
        return known != null && time - known.began >= LONG && time - known.lastFailure < LONG;
    }
}
