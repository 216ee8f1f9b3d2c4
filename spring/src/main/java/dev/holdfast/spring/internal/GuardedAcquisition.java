package dev.holdfast.spring.internal;

import org.jspecify.annotations.Nullable;

/**
 * Marks a thread while it acquires for an annotation or a template. This spares the starter's lock listener a stack walk, since the
 * listener's arguments do not identify the caller.
 */
public final class GuardedAcquisition {

    private static final ThreadLocal<@Nullable Boolean> RUNNING = new ThreadLocal<>();

    private GuardedAcquisition() {}

    /** Marks the current thread until {@link #end}. */
    public static void begin() {
        RUNNING.set(true);
    }

    /** Removes the current thread's mark, if it has one. */
    public static void end() {
        RUNNING.remove();
    }

    /** Whether the current thread is marked. */
    public static boolean isRunning() {
        return RUNNING.get() != null;
    }
}
