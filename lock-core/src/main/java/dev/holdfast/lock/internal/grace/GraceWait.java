package dev.holdfast.lock.internal.grace;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Durations;
import dev.holdfast.lock.internal.Futures;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The cause of a failure that is no outage: the request was not executed, because it could issue a grant within a grace period. */
public final class GraceWait extends Exception {

    private static final long serialVersionUID = 1L;

    private final boolean isPause;
    private final long start;
    private final long end;
    private final transient @Nullable LongSupplier remaining;

    private GraceWait(boolean isPause, long start, long end, LongSupplier remaining) {
        super("holders may still reclaim their leases", null, false, false);
        this.isPause = isPause;
        this.start = start;
        this.end = end;
        this.remaining = remaining;
    }

    static BackendUnavailableException failure(GracePolicy policy, long start, long end, LongSupplier remaining) {
        return BackendUnavailableException.transientFailure(
                "Redis has just started or failed over, and nothing is granted during the grace period of "
                        + Durations.text(policy.period()),
                new GraceWait(policy.stopsCallClocks(), start, end, remaining));
    }

    /** {@return the wait that caused this failure; null for any other failure} */
    public static @Nullable GraceWait of(@Nullable Throwable failure) {
        return failure != null && Futures.cause(failure).getCause() instanceof GraceWait wait ? wait : null;
    }

    /** {@return as {@link #of}, but null unless the wait is a {@linkplain #isPause pause}} */
    public static @Nullable GraceWait pauseOf(@Nullable Throwable failure) {
        GraceWait wait = of(failure);
        return wait != null && wait.isPause ? wait : null;
    }

    /** {@return whether this is the default policy's wait, which stops the caller's clock, and fails a call only in a crash loop} */
    public boolean isPause() {
        return isPause;
    }

    /** {@return when the wait began, on the monotonic clock} */
    public long start() {
        return start;
    }

    /** {@return when the wait ends, on the monotonic clock} It equals the start if the server only had to be identified. */
    public long end() {
        return end;
    }

    /** {@return the nanoseconds until the request may be repeated; zero if it may be now} */
    public long remaining() {
        return remaining == null ? 0 : remaining.getAsLong();
    }
}
