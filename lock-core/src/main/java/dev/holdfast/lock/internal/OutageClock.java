package dev.holdfast.lock.internal;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long calls to one server have kept failing. A reply ends the outage, and so does a default retry timeout
 * without a failed call.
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

    /** The time from the first failed request to the latest failure. */
    private record Outage(long began, long lastFailure) {}

    private static final class Attachment extends Exception {

        private static final long serialVersionUID = 1L;

        private final transient @Nullable OutageClock clock;

        Attachment(OutageClock clock) {
            super("counts towards an outage of its server", null, false, false);
            this.clock = clock;
        }
    }

    private final AtomicReference<@Nullable Outage> outage = new AtomicReference<>();
    private final Attachment attachment = new Attachment(this);

    /** Creates the clock of a server that works. */
    public OutageClock() {}

    /** The server has executed a request. */
    public void reset() {
        if (outage.get() != null) outage.set(null);
    }

    /** Marks a transient failure as one of this server, unless a lower layer has named the server already. */
    public void attachTo(Throwable failure) {
        if (Failures.isTransient(failure) && attachedTo(failure) == null) failure.addSuppressed(attachment);
    }

    static @Nullable OutageClock attachedTo(Throwable failure) {
        Throwable each = failure;
        for (int depth = 0; each != null && depth < MAX_CAUSES; depth++, each = each.getCause())
            for (Throwable suppressed : each.getSuppressed())
                if (suppressed instanceof Attachment attached) return attached.clock;
        return null;
    }

    void recordFailure(long sentAt, long now) {
        long from = now - Math.min(now - sentAt, LONGEST_REQUEST);
        outage.updateAndGet(
                known -> new Outage(known == null || from - known.lastFailure >= LONG ? from : known.began, now));
    }

    /** Whether the current outage had outlasted the default retry timeout at this time. */
    boolean wasLongAt(long time) {
        Outage known = outage.get();
        return known != null && time - known.began >= LONG && time - known.lastFailure < LONG;
    }
}
