package dev.holdfast.redis.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Asserts that a condition stays true. Awaitility's {@code during} does not: after a violation it restarts its clock. */
public final class Invariant {

    private static final long STEP = Duration.ofMillis(5).toNanos();

    private Invariant() {}

    /** Checks at once, every 5 ms and after the duration, on this thread. Fails at the first violation. */
    public static void holdsFor(Duration duration, String what, BooleanSupplier condition) {
        long end = System.nanoTime() + duration.toNanos();
        while (true) {
            long left = end - System.nanoTime();
            if (!condition.getAsBoolean()) throw new AssertionError("no longer: " + what);
            if (left <= 0) return;
            LockSupport.parkNanos(Math.min(left, STEP));
        }
    }
}
