package dev.holdfast.bench.trial;

import static dev.holdfast.bench.subject.Subject.HOLDFAST;
import static dev.holdfast.bench.subject.Subject.REDISSON;
import static dev.holdfast.bench.subject.Subject.REDISSON_FAIR;

import dev.holdfast.bench.report.Figures.CurveFigures;
import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Subject;
import dev.holdfast.bench.trial.FleetMain.Counts;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.ScratchFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What many clients cost the servers, for Holdfast and Redisson. Each library and fleet size has its own servers, so they
 * can be counted at once. The load of servers without clients is subtracted.
 *
 * @param activities measured one after the other, with the same clients
 * @param turns the libraries that run at the same time; they take turns where all at once would saturate two cores
 */
public record Fleet(
        String id, String title, Supplier<Deployment> servers, List<Activity> activities, List<List<Subject>> turns) {

    /** What all clients do. */
    public enum Activity {
        IDLE("idle clients", 0),
        PACED("clients that take a lock of their own once a second", 0),
        WAITING("clients that wait for one lock", Integer.MAX_VALUE),
        LOCK("clients that hold one lock for 10 ms each", 10),
        SEMAPHORE("clients that hold one of 8 permits for 100 ms each", 100);

        final String title;
        final long holdMillis;

        Activity(String title, long holdMillis) {
            this.title = title;
            this.holdMillis = holdMillis;
        }

        /** A thousand paced clients would measure the one event loop that they share. */
        boolean involves(int clients) {
            return this != PACED || clients <= 100;
        }

        /** By default 12 s, in which a client stops its heartbeat and a waiter slows down. A paced client is steady at once. */
        Duration settling(Duration round) {
            return round.multipliedBy(this == PACED ? 1 : 12);
        }

        /** By default 30 s for quiet clients, which is the longest period of either library's timers. */
        Duration window(Duration round) {
            return round.multipliedBy(this == IDLE || this == WAITING ? 30 : 8);
        }
    }

    /** The first compiler tier is enough to count commands. Connecting mostly waits, so several threads do it. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx2g",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Djava.util.concurrent.ForkJoinPool.common.parallelism=8");

    /** Starting the servers and connecting 1 000 clients takes about this long on two cores. */
    private static final Duration SETUP = Duration.ofSeconds(20);

    public static List<Fleet> all() {
        List<Activity> light = List.of(Activity.IDLE, Activity.PACED, Activity.WAITING);
        List<List<Subject>> together = List.of(List.of(HOLDFAST, REDISSON));
        List<List<Subject>> inTurn = List.of(List.of(HOLDFAST), List.of(REDISSON));
        List<List<Subject>> fifoFirst = List.of(List.of(HOLDFAST, REDISSON_FAIR), List.of(REDISSON));
        return List.of(
                new Fleet("fleet-single", "One server", Deployment::single, light, together),
                new Fleet("fleet-sentinel", "Sentinel", Deployment::sentinel, light, inTurn),
                new Fleet("fleet-cluster", "Cluster", Deployment::cluster, light, together),
                new Fleet("fleet-single", "One server", Deployment::single, List.of(Activity.LOCK), fifoFirst),
                new Fleet("fleet-single", "One server", Deployment::single, List.of(Activity.SEMAPHORE), inTurn));
    }

    /** The ids of its results. */
    public List<String> ids() {
        return activities.stream().map(this::id).toList();
    }

    private String id(Activity activity) {
        return id + "-" + activity.name().toLowerCase(Locale.ROOT);
    }

    /** The expected duration, for rounds of this length. */
    public Duration estimate(Duration round) {
        Duration total = SETUP;
        for (Activity activity : activities)
            total = total.plus(activity.settling(round)).plus(activity.window(round));
        return total.multipliedBy(turns.size());
    }

    /**
     * Measures fleets of these sizes.
     *
     * @param results receives a curve whenever it has grown
     */
    public void measure(List<Integer> sizes, Duration round, Consumer<CurveFigures> results)
            throws IOException, InterruptedException {
        Map<Activity, CurveFigures> curves = new HashMap<>();
        for (List<Subject> subjects : turns) {
            List<Run> runs = new ArrayList<>();
            try (Deployment empty = servers.get()) {
                for (Subject subject : subjects) runs.add(new Run(subject));
                for (Run run : runs) run.connect(sizes, servers);
                for (Run run : runs) run.reply();
                for (Activity activity : activities) {
                    CurveFigures curve = curves.computeIfAbsent(
                            activity,
                            first -> new CurveFigures(
                                    id(activity), title + ", " + activity.title, "clients", new TreeMap<>()));
                    measure(runs, empty, activity, round, curve);
                    results.accept(curve);
                }
            } finally {
                runs.forEach(Run::close);
            }
        }
    }

    private static void measure(List<Run> runs, Deployment empty, Activity activity, Duration round, CurveFigures curve)
            throws IOException, InterruptedException {
        for (Run run : runs) run.ask(new FleetMain.Start(activity));
        Thread.sleep(activity.settling(round).toMillis());
        Reading emptyBefore = Reading.of(empty, 0, 0);
        List<Map<Integer, Reading>> before = new ArrayList<>();
        for (Run run : runs) before.add(run.read());
        Thread.sleep(activity.window(round).toMillis());
        Sample background = Reading.of(empty, 0, 0).ratesSince(emptyBefore);
        for (int index = 0; index < runs.size(); index++) {
            Run run = runs.get(index);
            Map<Integer, Reading> after = run.read();
            // Redisson's unlock ends with a DEL outside its script, which the server counts like those inside.
            int uncounted = run.subject != HOLDFAST && activity != Activity.SEMAPHORE ? 1 : 0;
            before.get(index).keySet().removeIf(size -> !activity.involves(size));
            before.get(index)
                    .forEach((size, first) -> curve.points()
                            .computeIfAbsent(size, point -> new LinkedHashMap<>())
                            .put(
                                    run.subject.title(),
                                    cost(size, first, after.getOrDefault(size, first), background, uncounted)));
        }
    }

    /** @param uncounted the commands per hold that the readings lack */
    private static Sample cost(int clients, Reading before, Reading after, Sample background, int uncounted) {
        Sample cost = after.ratesSince(before);
        cost.values().replaceAll((metric, value) -> Math.max(0, value - background.get(metric)));
        cost.with(Metric.CONNECTIONS, cost.get(Metric.CONNECTIONS) / clients);
        double holds = (after.holds - before.holds) / after.secondsSince(before);
        cost.with(Metric.COMMAND_RATE, cost.get(Metric.COMMAND_RATE) + uncounted * holds);
        if (holds > 0) cost.with(Metric.THROUGHPUT, holds).with(Metric.PER_HOLD, cost.get(Metric.COMMAND_RATE) / holds);
        if (after.errors > before.errors) cost.with(Metric.ERRORS, (double) (after.errors - before.errors));
        return Sample.median(List.of(cost));
    }

    /** The counters of one fleet and its servers at one moment. */
    private record Reading(Sample totals, long nanos, long holds, long errors) {

        static Reading of(Deployment servers, long holds, long errors) {
            return new Reading(servers.totals(), System.nanoTime(), holds, errors);
        }

        double secondsSince(Reading before) {
            return (nanos - before.nanos) / 1e9;
        }

        Sample ratesSince(Reading before) {
            Sample rates = new Sample();
            totals.values()
                    .forEach((metric, total) ->
                            rates.with(metric, (total - before.totals.get(metric)) / secondsSince(before)));
            return rates.with(Metric.CONNECTIONS, totals.get(Metric.CONNECTIONS));
        }
    }

    /** One library's JVM, and the servers of its fleets by size. */
    private static final class Run {

        private final Subject subject;
        private final ChildJvm jvm;
        private final Map<Integer, Deployment> deployments = new ConcurrentHashMap<>();

        Run(Subject subject) throws IOException {
            this.subject = subject;
            jvm = ChildJvm.start(ScratchFolder.create("bench").resolve(subject + ".log"), JVM_OPTIONS, FleetMain.class);
        }

        void connect(List<Integer> sizes, Supplier<Deployment> servers) throws IOException {
            sizes.parallelStream().forEach(size -> deployments.put(size, servers.get()));
            Map<Integer, String> uris = new TreeMap<>();
            deployments.forEach((size, deployment) -> uris.put(size, deployment.uri()));
            jvm.send(new FleetMain.Connect(subject, uris));
        }

        Counts ask(Record request) throws IOException {
            jvm.send(request);
            return reply();
        }

        Counts reply() throws IOException {
            return jvm.await(Counts.class, TrialContext.PATIENCE);
        }

        Map<Integer, Reading> read() throws IOException {
            Counts counts = ask(new FleetMain.Count());
            Map<Integer, Reading> readings = new TreeMap<>();
            deployments.forEach((size, deployment) -> readings.put(
                    size,
                    Reading.of(
                            deployment,
                            counts.holds().getOrDefault(size, 0L),
                            counts.errors().getOrDefault(size, 0L))));
            return readings;
        }

        void close() {
            jvm.kill();
            deployments.values().forEach(Deployment::close);
        }
    }
}
