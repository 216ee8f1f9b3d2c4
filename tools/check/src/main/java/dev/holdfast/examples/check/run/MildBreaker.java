package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.Recorder;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.check.judge.Comparison;
import dev.holdfast.examples.check.judge.Judge;
import dev.holdfast.examples.common.Servers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Injects the faults of the mild phase. Each begins while its victim is inside a critical section of both kinds of lock,
 * a few milliseconds after it has acquired Holdfast's. The victim stays inside until the fault is over.
 */
record MildBreaker(Crew crew, Servers servers, Recorder history) {

    private static final Duration CATCH_TIMEOUT = Duration.ofSeconds(1);
    private static final int MIN_DELAY_MILLIS = 5;
    private static final int DELAY_RANGE_MILLIS = 60;

    /** Returns when the fault is over. */
    void inflict(Plan.Step step) throws IOException, InterruptedException {
        Fault fault = step.fault();
        Crew.Member victim = crew.chosen(step.choice());
        // A slow link matters to waiters, so its victim goes on working.
        List<Runnable> detained = fault == Fault.SLOW
                ? List.of()
                : List.of(
                        crew.detain(victim, Comparison.BASELINE, CATCH_TIMEOUT),
                        crew.detain(victim, Judge.SUBJECT, CATCH_TIMEOUT));
        history.add(Run.WHO, What.BREAKS, fault.toString(), victim.number(), fault.text());
        String done = inflict(step, victim);
        history.add(Run.WHO, What.MENDS, fault.toString(), victim.number(), "client " + victim.number() + done);
        detained.forEach(Runnable::run);
    }

    private String inflict(Plan.Step step, Crew.Member victim) throws IOException, InterruptedException {
        return switch (step.fault()) {
            case PAUSE -> {
                victim.jvm().freeze();
                TimeUnit.MILLISECONDS.sleep(step.lasts());
                victim.jvm().resume();
                yield " was paused for " + step.lasts() + " ms";
            }
            case PARTITION -> {
                victim.cables().forEach(cable -> cable.silence(true));
                TimeUnit.MILLISECONDS.sleep(step.lasts());
                victim.cables().forEach(cable -> cable.silence(false));
                yield " was partitioned for " + step.lasts() + " ms";
            }
            case CUT -> {
                for (Cable cable : victim.cables()) cable.cut();
                yield " had its connections reset";
            }
            case SLOW -> {
                int up = MIN_DELAY_MILLIS + step.choice() % DELAY_RANGE_MILLIS;
                int down = 2 * MIN_DELAY_MILLIS + DELAY_RANGE_MILLIS - up;
                victim.cables().forEach(cable -> cable.delay(up, down));
                TimeUnit.MILLISECONDS.sleep(step.lasts());
                victim.cables().forEach(cable -> cable.delay(0, 0));
                yield " had a slow link for " + step.lasts() + " ms: requests took " + up + " ms, replies " + down
                        + " ms";
            }
            case RESTART -> {
                servers.primaryOf("", 0).restart();
                TimeUnit.MILLISECONDS.sleep(step.lasts());
                yield " held its locks while the server restarted empty, and for " + step.lasts() + " ms more";
            }
            case KILL, CRASH, FREEZE, CLOCK -> throw new IllegalArgumentException("not a mild fault: " + step.fault());
        };
    }
}
