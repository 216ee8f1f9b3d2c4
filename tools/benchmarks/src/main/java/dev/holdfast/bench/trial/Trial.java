package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Subject;
import java.time.Duration;

/** One contender, ready to run. */
@FunctionalInterface
public interface Trial {

    Sample run(Duration time) throws Exception;

    /** Runs for one of the {@link Slices}. Measures nothing else, because reading the meters would disturb so short a run. */
    default Slices.Count count(Duration time) throws Exception {
        throw new UnsupportedOperationException("this work cannot run in slices");
    }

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
