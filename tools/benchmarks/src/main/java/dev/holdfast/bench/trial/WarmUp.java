package dev.holdfast.bench.trial;

import java.time.Duration;

/**
 * Lets a JVM compile before it is measured. On two cores that takes from one second to a minute, by the library and the work. After
 * a fixed time some contenders would still share their processor with the compiler.
 */
final class WarmUp {

    /** The compiler has finished when it works for less than this part of the time. */
    private static final double QUIET = 0.05;

    /** A piece of the work that is to be measured. */
    interface Step {

        /** Returns for how many milliseconds the JVMs have compiled meanwhile. */
        long run(Duration time) throws Exception;
    }

    private WarmUp() {}

    /**
     * Repeats a step until the compiler was quiet during one. Begins none that would end after the longest time,
     * by plan or by the clock: on a busy machine a step overruns, and the compiler is never quiet.
     */
    static void untilCompiled(Duration longest, Duration each, Step step) throws Exception {
        long lastStart = System.nanoTime() + longest.minus(each).toNanos();
        for (long left = longest.dividedBy(each); left > 0; left--) {
            if (step.run(each) < QUIET * each.toMillis() || System.nanoTime() - lastStart > 0) return;
        }
    }
}
