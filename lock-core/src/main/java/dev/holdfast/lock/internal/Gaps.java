package dev.holdfast.lock.internal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the gaps of this process: it was connected to a server anew, or noticed that it had stood still. In a gap another
 * process may have been copied from it, with all that it had in memory, and each of the two takes itself for the original.
 * So what must not be used twice is used only if it was received since the last gap.
 */
public final class Gaps {

    private static final AtomicLong COUNT = new AtomicLong();

    private Gaps() {}

    /** Called before the first command after a gap is answered. */
    public static void noticed() {
        COUNT.incrementAndGet();
    }

    /** {@return how many gaps there were} */
    public static long count() {
        return COUNT.get();
    }
}
