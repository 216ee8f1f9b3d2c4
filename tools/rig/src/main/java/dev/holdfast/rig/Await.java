package dev.holdfast.rig;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Waits until servers have come to terms with each other. */
final class Await {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long STEP_MILLIS = 20;

    private Await() {}

    /**
     * Repeats the question until the condition holds. One that fails is asked again, because a server may not know the
     * answer yet.
     *
     * @param what completes the message "waited in vain for ..."
     */
    static void until(String what, BooleanSupplier condition) {
        long begun = System.nanoTime();
        RuntimeException last = null;
        while (System.nanoTime() - begun < PATIENCE.toNanos()) {
            try {
                if (condition.getAsBoolean()) return;
                last = null;
            } catch (RuntimeException notYet) {
                last = notYet;
            }
            pause(what);
        }
        throw Trouble.of("waited in vain for " + what + reason(last), last);
    }

    private static String reason(@Nullable RuntimeException last) {
        return last == null ? " for " + PATIENCE.toSeconds() + " s" : ": " + last.getMessage();
    }

    static void pause(String what) {
        try {
            Thread.sleep(STEP_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw Trouble.of("interrupted while waiting for " + what, interrupted);
        }
    }
}
