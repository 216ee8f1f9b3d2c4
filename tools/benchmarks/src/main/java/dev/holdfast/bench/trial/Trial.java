package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Subject;
import java.time.Duration;

/** One contender, ready to run. */
@FunctionalInterface
public interface Trial {

    Sample run(Duration time) throws Exception;

    /** Runs until the JVM has compiled the code, and for about so long at most. */
    default void warmUp(Duration longest) throws Exception {
        WarmUp.untilCompiled(longest, Duration.ofSeconds(1), time -> {
            long before = Meter.compilingMillis();
            run(time);
            return Meter.compilingMillis() - before;
        });
    }

    /** Prepares a contender for its first round. */
    @FunctionalInterface
    interface Opening {
        Trial open(Subject subject, TrialContext context) throws Exception;
    }
}
