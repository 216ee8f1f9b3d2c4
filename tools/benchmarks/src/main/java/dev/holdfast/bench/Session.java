package dev.holdfast.bench;

import dev.holdfast.bench.report.Figures;
import dev.holdfast.bench.report.Figures.CurveFigures;
import dev.holdfast.bench.report.Figures.WorkFigures;
import dev.holdfast.bench.report.Machine;
import dev.holdfast.bench.report.Metric;
import dev.holdfast.bench.report.Numbers;
import dev.holdfast.bench.report.Ratio;
import dev.holdfast.bench.report.Sample;
import dev.holdfast.bench.subject.Action;
import dev.holdfast.bench.trial.Fleet;
import dev.holdfast.bench.trial.Growth;
import dev.holdfast.bench.trial.JvmPool;
import dev.holdfast.bench.trial.Meter;
import dev.holdfast.bench.trial.Profile;
import dev.holdfast.bench.trial.RoundPlan;
import dev.holdfast.bench.trial.Slices;
import dev.holdfast.bench.trial.Trial;
import dev.holdfast.bench.trial.TrialContext;
import dev.holdfast.bench.trial.Work;
import dev.holdfast.bench.trial.Work.Contender;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.rig.DelayProxy;
import dev.holdfast.rig.LocalRedis;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run: a server, and the works that are measured on it. All contenders of a work take part in each round, in changing
 * order. Prints results as they arrive.
 */
final class Session implements AutoCloseable {

    private static final Duration PROFILED = Duration.ofSeconds(5);

    /** A contender that is ready, with the results of its rounds. */
    private record Runner(String name, Trial trial, List<Sample> rounds) {}

    /** What a run measures. */
    record Selection(List<Work> works, List<Fleet> fleets, List<Integer> fleetSizes, List<Growth> curves) {}

    /** A part of the run that succeeds or fails by itself. */
    private record Step(String id, String title, Duration estimate, Action task) {}

    private final long begin = System.nanoTime();
    private final @Nullable LocalRedis own;
    private final String uri;
    private final Meter meter;
    private final List<DelayProxy> proxies = new ArrayList<>();
    private final JvmPool jvms = new JvmPool();

    /** The address of the server, by the latency that is added to it in milliseconds. */
    private final Map<Double, String> routes = new HashMap<>();

    private final RoundPlan usual;
    private final Duration limit;
    private final @Nullable Path profiles;
    private final PrintWriter out;
    private final Random random = new Random();
    private final Figures figures = new Figures();
    private final Set<String> printed = new HashSet<>();

    /**
     * Starts a server, unless one is given.
     *
     * @param usual the plan for works without their own
     * @param limit no work starts after this time
     * @param profiles a directory for profiles, or null to record none
     */
    Session(@Nullable String given, RoundPlan usual, Duration limit, @Nullable Path profiles, PrintWriter out) {
        if (given == null) {
            this.own = LocalRedis.start();
            this.uri = own.uri();
        } else {
            this.own = null;
            this.uri = given;
        }
        this.routes.put(0.0, uri);
        this.meter = new Meter(uri);
        this.usual = usual;
        this.limit = limit;
        this.profiles = profiles;
        this.out = out;
    }

    /**
     * Measures the tables first, then the fleets, then the remaining points of the curves.
     *
     * @param command that started the run
     * @param save receives the figures after every step
     */
    Figures run(Selection selection, String command, Consumer<Figures> save) throws IOException, InterruptedException {
        String server = meter.server() + (own == null ? ", external" : " on localhost");
        figures.facts().putAll(Machine.facts(server, usual.toString(), command));
        List<Step> steps = steps(selection);
        Duration left = steps.stream().map(Step::estimate).reduce(Duration.ZERO, Duration::plus);
        out.printf("%d steps, about %d min at most on an idle machine%n", steps.size(), left.toMinutes() + 1);
        int done = 0;
        for (Step step : steps) {
            out.printf(
                    "[%d/%d, %d min elapsed, %d left] %s: %s%n",
                    ++done, steps.size(), elapsed().toMinutes(), left.toMinutes() + 1, step.id(), step.title());
            out.flush();
            attempt(step);
            left = left.minus(step.estimate());
            figures.facts().put("duration", elapsed().plusSeconds(30).toMinutes() + " minutes");
            save.accept(figures);
        }
        summary();
        return figures;
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    private List<Step> steps(Selection selection) {
        List<Step> steps = new ArrayList<>();
        // The works in other JVMs follow each other, so that they share those JVMs.
        List<Work> works = new ArrayList<>(selection.works());
        works.sort(Comparator.comparing(work -> Work.needsJvmPool(work.id())));
        for (Work work : works) {
            Work warm = steps.isEmpty() ? work.warmingLonger() : work;
            steps.add(new Step(work.id(), work.title(), warm.estimate(usual), () -> {
                WorkFigures measured = measure(warm);
                figures.works().add(measured);
                measured.ratios().forEach(this::print);
            }));
        }
        for (Fleet fleet : selection.fleets()) {
            steps.add(new Step(
                    String.join(", ", fleet.ids()),
                    fleet.title(),
                    fleet.estimate(usual.time()),
                    () -> fleet.measure(selection.fleetSizes(), usual.time(), this::addFleet)));
        }
        for (Growth curve : selection.curves()) {
            CurveFigures measured = new CurveFigures(curve.id(), curve.title(), curve.axis(), new TreeMap<>());
            for (int point : curve.points()) {
                Work work = steps.isEmpty()
                        ? curve.at().apply(point).warmingLonger()
                        : curve.at().apply(point);
                // What the tables have is not measured again.
                boolean known = steps.stream().anyMatch(step -> step.id().equals(work.id()));
                Duration estimate = known ? Duration.ZERO : work.estimate(usual);
                steps.add(new Step(curve.id() + "-" + point, work.title(), estimate, () -> {
                    WorkFigures result = figures.work(work.id()).orElse(null);
                    measured.points().put(point, work.only((result == null ? measure(work) : result).contenders()));
                    add(measured);
                }));
            }
        }
        return steps;
    }

    private void add(CurveFigures curve) {
        if (figures.curve(curve.id()).isEmpty()) figures.curves().add(curve);
    }

    private void addFleet(CurveFigures curve) {
        add(curve);
        curve.points()
                .forEach((size, libraries) -> libraries.forEach((library, cost) -> {
                    String values = cost.values().keySet().stream()
                            .map(metric -> metric.label() + ": " + cost.text(metric))
                            .collect(Collectors.joining("; "));
                    String line = curve.id() + ", " + library + ", " + size + " clients: " + values;
                    if (printed.add(line)) print(line);
                }));
    }

    /** Opens a proxy that adds this latency, and returns its address. */
    private String delayed(String uri, double millis) {
        ServerUri given = ServerUri.parse(uri);
        Address server = given.plainServer().orElseThrow();
        DelayProxy proxy = new DelayProxy(
                new InetSocketAddress(server.host(), server.port()), Duration.ofNanos((long) (millis * 1e6)));
        proxies.add(proxy);
        String route = given.at(new Address("127.0.0.1", proxy.port()));
        double measured = (Meter.pingMicros(route) - Meter.pingMicros(uri)) / 1e3;
        figures.note(
                "added latency", Numbers.millis(millis) + " requested, " + Numbers.brief(measured) + " ms measured");
        return route;
    }

    /** A step that fails, or for which no time is left, is noted, and the run goes on. */
    private void attempt(Step step) {
        if (!Work.needsJvmPool(step.id())) jvms.close();
        String failure;
        if (elapsed().compareTo(limit) > 0) {
            failure = "skipped after " + limit.toMinutes() + " minutes";
        } else {
            try {
                step.task().run();
                return;
            } catch (ExecutionException inThread) {
                failure = String.valueOf(inThread.getCause());
            } catch (Exception | AssertionError other) {
                failure = other.toString();
            }
        }
        // They may still run a task of the failed step.
        jvms.close();
        print("not measured: " + failure);
        figures.failures().add(step.id() + ": " + failure);
    }

    private WorkFigures measure(Work work) throws Exception {
        if (work.needsReplica()) return measureWithReplica(work);
        String route = routes.computeIfAbsent(work.delay(), millis -> delayed(uri, millis));
        try (TrialContext context = new TrialContext(route, meter, jvms)) {
            return measure(work, context);
        }
    }

    /** On servers of its own, because replication would add to the costs of all later works. */
    private WorkFigures measureWithReplica(Work work) throws Exception {
        try (LocalRedis primary = LocalRedis.start("--repl-diskless-sync-delay", "0");
                LocalRedis _ = LocalRedis.start("--replicaof", primary.host(), Integer.toString(primary.port()));
                Meter ofPrimary = new Meter(primary.uri());
                TrialContext context = new TrialContext(delayed(primary.uri(), work.delay()), ofPrimary, jvms)) {
            if (!primary.command("WAIT", "1", "5000").equals("1"))
                throw new IllegalStateException("the replica has not connected");
            return measure(work, context);
        }
    }

    private WorkFigures measure(Work work, TrialContext context) throws Exception {
        RoundPlan plan = work.plan().apply(usual);
        List<Runner> runners = new ArrayList<>();
        for (Contender contender : work.contenders()) {
            Trial trial = contender.opening().open(contender.subject(), context);
            runners.add(new Runner(contender.name(), trial, new ArrayList<>()));
        }
        for (Runner runner : runners) runner.trial().warmUp(plan.compiling());
        List<Runner> order = new ArrayList<>(runners);
        for (int round = 0; round < plan.warmups() + plan.rounds(); round++) {
            List<Sample> samples = round(order.stream().map(Runner::trial).toList(), plan);
            if (round >= plan.warmups())
                for (int i = 0; i < order.size(); i++) order.get(i).rounds().add(samples.get(i));
            Collections.rotate(order, 1);
        }
        if (profiles != null && !Work.needsJvmPool(work.id()))
            for (Runner runner : runners) profile(work, runner, profiles);
        Map<String, List<Sample>> rounds = new LinkedHashMap<>();
        runners.forEach(runner -> rounds.put(runner.name(), runner.rounds()));
        return WorkFigures.of(work.id(), work.title(), rounds, work.expectations());
    }

    /** Runs one round, and returns the results in the order of the trials. */
    private List<Sample> round(List<Trial> trials, RoundPlan plan) throws Exception {
        List<Sample> samples = new ArrayList<>();
        for (Trial trial : trials) samples.add(trial.run(plan.time()));
        if (plan.slice().isZero()) return samples;
        List<Slices.Count> counts = Slices.interleave(trials, plan.slicedTime(), plan.slice(), random);
        for (int i = 0; i < trials.size(); i++)
            samples.get(i).with(Metric.THROUGHPUT, counts.get(i).perSecond());
        return samples;
    }

    /**
     * Records one more round of Holdfast after all others. It does not count, because recording takes time. Other JVMs are
     * not included; {@code JAVA_TOOL_OPTIONS=-XX:StartFlightRecording=filename=DIR/%p.jfr} lets each record itself.
     */
    private void profile(Work work, Runner runner, Path directory) throws Exception {
        if (!runner.name().startsWith("Holdfast")) return;
        Path file = directory.resolve((work.id() + "-" + runner.name()).replaceAll("[^A-Za-z0-9.-]+", "-") + ".jfr");
        List<String> summary = Profile.record(file, () -> runner.trial().run(PROFILED));
        print(runner.name() + " recorded in " + file);
        summary.forEach(this::print);
    }

    private void print(Object line) {
        out.println("        " + line);
        out.flush();
    }

    /** Prints how many targets were met, and each that was not. */
    private void summary() {
        List<String> missed = new ArrayList<>();
        int targets = 0;
        for (WorkFigures work : figures.works()) {
            for (Ratio ratio : work.ratios()) {
                if (ratio.expectation().limit() != null) targets++;
                if (!ratio.passed()) missed.add(work.id() + ": " + ratio);
            }
        }
        out.println();
        figures.facts().forEach((fact, value) -> out.println(fact + ": " + value));
        out.printf("%d of %d targets met%n", targets - missed.size(), targets);
        missed.forEach(miss -> out.println("  missed  " + miss));
        figures.failures().forEach(failure -> out.println("  failed  " + failure));
        out.flush();
    }

    @Override
    public void close() {
        jvms.close();
        proxies.forEach(DelayProxy::close);
        meter.close();
        if (own != null) own.close();
    }
}
