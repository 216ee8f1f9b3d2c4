package dev.holdfast.lock.engine;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Limits the {@link ParallelAttempts} of a name, like TCP's slow start: a busy reply or a failure closes the window, and each
 * immediate grant after the first few widens it by one. So a full semaphore gets one request at a time. A grant that no caller
 * needs halves the window, because local hand-overs serve very short holds faster than the store.
 *
 * <p>The state outlives the {@link LocalResource}, which retires between refused calls. It is kept in a direct-mapped cache; a
 * collision or a lost update changes only the number of commands. Thread-safe.
 */
final class SlowStart {

    /** Bounds what a backlog puts in front of the renewals, and what has to be undone after a lost connection. */
    private static final int MAX_WINDOW = 256;

    /** A contended semaphore often has this many permits free for a moment. */
    private static final int SERIAL_GRANTS = 4;

    private static final long TTL = Duration.ofSeconds(10).toNanos();
    private static final int SLOTS = 1024;

    private record Window(String name, long reducedAt, int size) {}

    private final AtomicReferenceArray<@Nullable Window> windows = new AtomicReferenceArray<>(SLOTS);

    void close(String name, long now) {
        windows.set(slot(name), new Window(name, now, -SERIAL_GRANTS));
    }

    void narrow(String name, long now) {
        Window window = find(name, now);
        windows.set(
                slot(name), new Window(name, now, ((window == null ? MAX_WINDOW : window.size) - SERIAL_GRANTS) / 2));
    }

    void widen(String name, long now) {
        Window window = find(name, now);
        if (window != null && window.size < MAX_WINDOW)
            windows.set(slot(name), new Window(name, window.reducedAt, window.size + 1));
    }

    /** How many requests may be in flight beside that of the current attempt. */
    int window(String name, long now) {
        Window window = find(name, now);
        return window == null ? MAX_WINDOW : Math.max(0, window.size);
    }

    private @Nullable Window find(String name, long now) {
        Window window = windows.get(slot(name));
        return window != null && window.name.equals(name) && now - window.reducedAt < TTL ? window : null;
    }

    private static int slot(String name) {
        return Math.floorMod(name.hashCode(), SLOTS);
    }
}
