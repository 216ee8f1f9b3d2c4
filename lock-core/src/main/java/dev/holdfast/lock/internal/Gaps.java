package dev.holdfast.lock.internal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the gaps of this process: it was connected to a server anew, or noticed that it had stood still. In a gap another
 * process may have been copied from it, with all that it had in memory, and each of the two takes itself for the original.
 * So what must not be used twice is used only if it was received since the last gap.
 */
public final class Gaps {

    private static final AtomicLong COUNT = new AtomicLong();

    private static final ThreadLocal<Boolean> SAME_PROCESS = new ThreadLocal<>();

    private Gaps() {}

    /** Called before the first command after a gap is answered. */
    public static void noticed() {
        COUNT.incrementAndGet();
    }

    /** {@return how many gaps there were} */
    public static long count() {
        return COUNT.get();
    }

    /**
     * Runs the callbacks of a restored subscription although there was no gap, as after an eviction. Their listeners revalidate
     * what they hold, and need no new owner ids for that. A listener that is called on another thread assumes a gap.
     */
    public static void runWithoutGap(Runnable resumed) {
        SAME_PROCESS.set(true);
        try {
            resumed.run();
        } finally {
            SAME_PROCESS.remove();
        }
    }

    /** {@return whether a callback of a restored subscription has to assume that this process was copied} */
    public static boolean mayBeCopy() {
        return SAME_PROCESS.get() == null;
    }
}
