package dev.holdfast.scenarios;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.holdfast.scenarios.Scenario.Connection;
import dev.holdfast.scenarios.Scenario.Harm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs the scenarios of one event, and their Redisson counterparts, at the same time and on the same servers. */
final class Runner {

    /** Starting servers and clients takes most of the CPU time, so one event at a time does it. */
    private static final ReentrantLock STARTING = new ReentrantLock(true);

    /** Longer than a client stays active after a call. */
    private static final int IDLE_SECONDS = 8;

    private static final int QUEUEING_SECONDS = 2;

    record Result(Scenario scenario, Map<Harm, String> holdfast, Map<Harm, String> redisson) {

        boolean passed() {
            return Tolerance.of(scenario).containsAll(holdfast.keySet());
        }
    }

    private interface Step {
        void take(Trial trial) throws Exception;
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Timeline timeline = new Timeline();
    private final Testbed testbed;
    private final List<Trial> trials = new ArrayList<>();

    private Runner(Function<Runnable, Testbed> testbeds) {
        testbed = testbeds.apply(this::openLostWindow);
    }

    /** {@code testbeds} gets the task that an event which {@linkplain Event#losesWrites loses writes} runs when that begins. */
    static List<Result> run(Event event, List<Scenario> scenarios, Function<Runnable, Testbed> testbeds)
            throws Exception {
        Runner runner = new Runner(testbeds);
        try {
            runner.play(runner.start(event, scenarios));
            Map<Scenario, Map<Harm, String>> harms = new HashMap<>();
            for (Trial trial : runner.trials) harms.put(trial.scenario, trial.witness.harms());
            return scenarios.stream()
                    .map(each -> new Result(each, harms.get(each), harms.get(each.peer())))
                    .toList();
        } finally {
            runner.threads.shutdownNow();
            runner.testbed.close();
        }
    }

    private Testbed.Fault start(Event event, List<Scenario> scenarios) throws Exception {
        STARTING.lock();
        try {
            Testbed.Fault fault = testbed.start(event);
            Stream.concat(scenarios.stream(), scenarios.stream().map(Scenario::peer))
                    .distinct()
                    .forEach(each -> trials.add(new Trial(each, testbed, timeline)));
            for (Trial trial : trials) finish(begin(List.of(trial), Trial::connect));
            finish(begin(withGracePeriod(false), Trial::warmUp));
            return fault;
        } finally {
            STARTING.unlock();
        }
    }

    private void play(Testbed.Fault fault) throws Exception {
        // These clients wait until their server is one period old, which need not delay the others.
        List<Future<?>> warmingUp = begin(withGracePeriod(true), Trial::warmUp);
        SECONDS.sleep(IDLE_SECONDS);
        finish(warmingUp);
        finish(begin(trials, Trial::prepare));
        List<Future<?>> running = begin(trials, trial -> trial.run(threads));
        SECONDS.sleep(QUEUEING_SECONDS);
        fault.inject(timeline.begun()::reach);
        timeline.over().reach();
        testbed.replaceLostReplica();
        finish(running);
    }

    /** Waits for Holdfast's grants, so that they are lost on a busy machine too. Redisson's may be waiting for a replica. */
    private void openLostWindow() {
        timeline.losingWrites().reach();
        for (Trial trial : trials)
            if (trial.scenario.state().losesGrant() && trial.scenario.connection() != Connection.PEER)
                trial.rareGrant.orTimeout(1, MINUTES).join();
    }

    private List<Trial> withGracePeriod(boolean isSet) {
        return trials.stream()
                .filter(each -> each.scenario.primitive().hasGracePeriod() == isSet)
                .toList();
    }

    private List<Future<?>> begin(List<Trial> some, Step step) {
        List<Future<?>> steps = new ArrayList<>();
        for (Trial trial : some)
            steps.add(threads.submit(() -> {
                step.take(trial);
                return null;
            }));
        return steps;
    }

    private static void finish(List<Future<?>> steps) throws Exception {
        for (Future<?> step : steps) step.get(3, MINUTES);
    }
}
