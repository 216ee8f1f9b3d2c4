package dev.holdfast.bench.trial;

import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Gate;
import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.bench.trial.ChildMain.Result;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/** Works in other JVMs: several that compete for one lock or talk to each other, or a new one. */
public final class JvmTrials {

    /** A JVM that acquires a lock only a hundred times a second would run interpreted code for minutes. */
    private static final long WARM_UP_MILLIS = 2_000;

    private static final int WAITERS = 3;
    /** Long enough for a request to reach the queue of the server. */
    private static final long QUEUED_MILLIS = 300;

    private JvmTrials() {}

    /**
     * JVMs that compete for one lock.
     *
     * @param threads of each JVM
     * @param heldMillis how long each hold lasts
     */
    public static Trial.Opening contention(int number, int threads, long heldMillis) {
        return (subject, context) -> {
            boolean warm = context.jvms().has(subject, number);
            return new Competitors(context.connectJvms(subject, number), warm, threads, heldMillis, context);
        };
    }

    /** @param warm whether an earlier work has warmed these JVMs up */
    private record Competitors(List<ChildJvm> jvms, boolean warm, int threads, long heldMillis, TrialContext context)
            implements Trial {

        /** Each first uses a lock of its own, and then all compete for one. A new client makes a warm JVM compile again. */
        @Override
        public void warmUp(Duration longest) throws Exception {
            if (!warm) ask(jvms, jvm -> new Contention(context.name(), jvm, 1, 0, WARM_UP_MILLIS));
            String shared = context.name();
            warmUpAll(
                    jvms,
                    longest.dividedBy(warm ? 3 : 1),
                    () -> jvm -> new Contention(shared, jvm, 1, 0, WARM_UP_MILLIS));
        }

        @Override
        public Sample run(Duration time) throws IOException {
            String name = context.name();
            Meter.Reading before = context.meter().read();
            List<Result> results = ask(jvms, jvm -> new Contention(name, jvm, threads, heldMillis, time.toMillis()));
            Meter.Reading after = context.meter().read();
            List<TimedHold> holds = holds(results);
            long cpuNanos = results.stream().mapToLong(Result::cpuNanos).sum();
            return after.costs(before, holds.size(), TimedHold.sample(holds))
                    .with(Metric.CLIENT_CPU, cpuNanos / 1e3 / Math.max(1, holds.size()));
        }
    }

    /** A new JVM for each round, which has held one lock and then runs 16 threads with a lock each, without a warm-up. */
    public static Trial firstSeconds(Subject subject, TrialContext context) {
        return time -> {
            try (ChildJvm jvm = ChildMain.start(subject, context.uri(), context.name())) {
                jvm.await(ChildMain.Ready.class, TrialContext.PATIENCE);
                jvm.send(new Contention(context.name(), 0, 16, 0, time.toMillis(), true));
                int holds = holds(results(List.of(jvm))).size();
                return new Sample().with(Metric.THROUGHPUT, holds * 1e3 / time.toMillis());
            }
        };
    }

    /**
     * Several JVMs wait for one lock, and the process that is next in the queue is stopped by SIGSTOP, as by a long
     * garbage collection or a suspended machine. The result is how long the others wait for the lock meanwhile.
     */
    public static Trial pausedWaiter(Subject subject, TrialContext context) throws Exception {
        List<ChildJvm> jvms = context.connectJvms(subject, WAITERS);
        String shared = context.name();
        ask(jvms, jvm -> new Contention(shared, jvm, 1, 0, WARM_UP_MILLIS / 2));
        Library holder = context.connect(subject);
        return time -> {
            String name = context.name();
            Gate.Held hold = holder.lock(name).acquire();
            jvms.get(0).send(new Contention(name, 0, 1, 0, 1));
            Thread.sleep(QUEUED_MILLIS);
            long released;
            jvms.get(0).freeze();
            try {
                for (int jvm = 1; jvm < WAITERS; jvm++)
                    jvms.get(jvm).send(new Contention(name, jvm, 1, 1, QUEUED_MILLIS + time.toMillis()));
                Thread.sleep(QUEUED_MILLIS);
                released = System.nanoTime();
                hold.release();
                Thread.sleep(time.toMillis());
            } finally {
                jvms.get(0).resume();
            }
            List<TimedHold> holds = holds(results(jvms));
            // Refuses a round in which two held the lock at the same time.
            TimedHold.sample(holds);
            // Waiting for the regular holder does not count.
            long longest = holds.stream()
                    .filter(each -> each.jvm() > 0)
                    .mapToLong(each -> each.acquired() - Math.max(each.requested(), released))
                    .max()
                    .orElseThrow();
            return new Sample().with(Metric.LONGEST_WAIT, longest / 1e6);
        };
    }

    /** Repeats tasks of {@link #WARM_UP_MILLIS} until all these JVMs have compiled them. */
    private static void warmUpAll(List<ChildJvm> jvms, Duration longest, Supplier<IntFunction<Record>> tasks)
            throws Exception {
        WarmUp.untilCompiled(
                longest,
                Duration.ofMillis(WARM_UP_MILLIS),
                time -> ask(jvms, tasks.get()).stream()
                        .mapToLong(Result::compilingMillis)
                        .sum());
    }

    /** Gives each JVM its task, and waits for the results. */
    private static List<Result> ask(List<ChildJvm> jvms, IntFunction<Record> tasks) throws IOException {
        for (int jvm = 0; jvm < jvms.size(); jvm++) jvms.get(jvm).send(tasks.apply(jvm));
        return results(jvms);
    }

    private static List<Result> results(List<ChildJvm> jvms) throws IOException {
        List<Result> results = new ArrayList<>();
        for (ChildJvm jvm : jvms) results.add(jvm.await(Result.class, TrialContext.PATIENCE));
        return results;
    }

    private static List<TimedHold> holds(List<Result> results) {
        return results.stream().flatMap(result -> result.holds().stream()).toList();
    }

    /** The least time that a message takes to the connection of another JVM, reported like a hand-over. */
    public static Trial messageToConnection(Subject subject, TrialContext context) throws Exception {
        return message(subject, context, TimedHold::acquired);
    }

    /** The same until the thread that waits has the message, as in a hand-over. */
    public static Trial messageToThread(Subject subject, TrialContext context) throws Exception {
        return message(subject, context, TimedHold::released);
    }

    private static Trial message(Subject subject, TrialContext context, ToLongFunction<TimedHold> end)
            throws Exception {
        List<ChildJvm> jvms = context.connectJvms(subject, 2);
        return new Trial() {
            @Override
            public void warmUp(Duration longest) throws Exception {
                warmUpAll(jvms, longest, () -> pingPong(context, WARM_UP_MILLIS));
            }

            @Override
            public Sample run(Duration time) throws IOException {
                Histogram trips = new Histogram(3);
                holds(ask(jvms, pingPong(context, time.toMillis())))
                        .forEach(trip -> trips.recordValue(end.applyAsLong(trip) - trip.requested()));
                return new Sample().with(Metric.HANDOVER, trips.getValueAtPercentile(50) / 1e3);
            }
        };
    }

    private static IntFunction<Record> pingPong(TrialContext context, long millis) {
        String[] channels = {context.name(), context.name()};
        return jvm -> new PingPong(channels[jvm], channels[1 - jvm], jvm == 0, millis);
    }
}
