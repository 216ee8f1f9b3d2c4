package dev.holdfast.lock.internal;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Limits one kind of warning to one per minute. Thread-safe. */
public final class WarningThrottle {

    private static final long INTERVAL = Duration.ofMinutes(1).toNanos();

    private record Warning(long nanos) {}

    private final AtomicReference<@Nullable Warning> lastWarning = new AtomicReference<>();

    /** Creates a throttle that allows the first warning at any time. */
    public WarningThrottle() {}

    /** Returns whether the caller may warn at this monotonic time. If so, the next interval begins. */
    public boolean tryAcquire(long nanos) {
        Warning last = lastWarning.get();
        return (last == null || nanos - last.nanos() >= INTERVAL)
                && lastWarning.compareAndSet(last, new Warning(nanos));
    }
}
