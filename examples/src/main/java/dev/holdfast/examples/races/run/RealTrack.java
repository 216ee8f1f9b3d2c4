package dev.holdfast.examples.races.run;

import dev.holdfast.Holdfast;
import dev.holdfast.examples.common.Database;
import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.common.Workshop;
import dev.holdfast.examples.races.gallery.Place;
import dev.holdfast.examples.races.gallery.Race;
import dev.holdfast.examples.races.run.Racer.Closed;
import dev.holdfast.examples.races.run.Racer.Done;
import dev.holdfast.examples.races.run.Racer.Facts;
import dev.holdfast.examples.races.run.Racer.Prepare;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs races in worker JVMs on a real Redis, real files and a real database. */
public final class RealTrack implements Track, AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(120);

    /**
     * Without these options the JDK's web server and client are slow: they delay small packets, or open a new
     * connection for each request.
     */
    private static final String[] OPTIONS = {"-Dsun.net.httpserver.nodelay=true", "-Dhttp.maxConnections=64"};

    /** Part of every name that the races use in Redis. */
    private final String token = "t" + new BigInteger(64, new SecureRandom()).toString(36);

    private final List<ChildJvm> racers = new ArrayList<>();
    private final Workshop workshop;
    private final int workers;
    private final Servers server;
    private final Holdfast holdfast;
    private final Database database;
    private int runs;

    private RealTrack(@Nullable String redis, int workers, Workshop workshop)
            throws DemoException, IOException, SQLException {
        this.workshop = workshop;
        this.workers = workers;
        server = workshop.add(redis == null ? Servers.start() : Servers.given(redis));
        holdfast = workshop.connect(server.uri(), UnaryOperator.identity());
        if (redis != null) workshop.add(() -> Sweep.keysWith(holdfast.transport(), token));
        database = workshop.add(Database.create(workshop.folder()));
        for (int worker = 1; worker <= workers; worker++) racers.add(start(worker));
    }

    /**
     * Starts the environment and the workers.
     *
     * @param redis the address of a server, or null to start one
     * @throws DemoException if Redis cannot be used, or another resource is missing
     */
    public static RealTrack open(@Nullable String redis, int workers) throws DemoException, InterruptedException {
        return Workshop.open("the races", workshop -> new RealTrack(redis, workers, workshop));
    }

    private ChildJvm start(int worker) throws IOException {
        ChildJvm racer = workshop.start("racer-" + worker, Racer.class, OPTIONS);
        racer.send(new Racer.Setup(
                worker, workers, server.uri(), database.url(), workshop.folder().toString()));
        return racer;
    }

    @Override
    public Side run(Supplier<Race> races, Code code, Pressure pressure) throws DemoException, InterruptedException {
        Race race = races.get();
        try {
            return run(race, code, pressure);
        } catch (InterruptedException stopped) {
            throw stopped;
        } catch (Exception failure) {
            throw new DemoException(race.card().name() + ": " + failure.getMessage(), failure);
        }
    }

    private Side run(Race race, Code code, Pressure pressure) throws Exception {
        String names = "races:" + token + ':' + ++runs + ':';
        Map<String, String> facts = new HashMap<>();
        Place.Jvm jvm = new Place.Jvm(holdfast, workshop.folder(), names, facts, 0, workers, Duration.ZERO, what -> {});
        Place here = new Place(jvm, database.sql(), 0);
        try {
            here.sql().update("DROP ALL OBJECTS");
            race.prepare(here);
            Prepare run = new Prepare(race.card().name(), code, names, pressure, facts);
            for (Facts published : ask(racers, run, Facts.class)) facts.putAll(published.all());
            ChildJvm mortal = race.killsOne() ? startMortal(run, facts) : null;
            for (ChildJvm racer : racers) racer.send(new Facts(facts));
            if (mortal != null) killSoon(mortal, pressure);
            List<Done> done = answers(racers, Done.class, PATIENCE.plusMillis(pressure.millis()));
            return side(race, here, done, nanos(done, ask(racers, new Racer.Close(), Closed.class)));
        } finally {
            race.close();
        }
    }

    private static <T> List<T> ask(List<ChildJvm> racers, Record question, Class<T> answer) throws IOException {
        for (ChildJvm racer : racers) racer.send(question);
        return answers(racers, answer, PATIENCE);
    }

    private static <T> List<T> answers(List<ChildJvm> racers, Class<T> type, Duration patience) throws IOException {
        List<T> answers = new ArrayList<>();
        for (ChildJvm racer : racers) answers.add(racer.await(type, patience));
        return answers;
    }

    /** Starts one more worker, and returns when it has made an attempt. The others will have to deal with what it leaves behind. */
    private ChildJvm startMortal(Prepare run, Map<String, String> facts) throws IOException {
        ChildJvm mortal = start(workers + 1);
        ask(List.of(mortal), run, Facts.class);
        ask(List.of(mortal), new Facts(facts), Done.class);
        return mortal;
    }

    /** Kills it at a random moment in the first half of the run. */
    private static void killSoon(ChildJvm mortal, Pressure pressure) throws InterruptedException {
        long half = Math.max(2, pressure.millis() / 2);
        TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(half / 2, half));
        mortal.kill();
        mortal.waitFor(PATIENCE.toMillis());
    }

    /**
     * The time of the slowest worker. It includes writing the buffered data at the end: otherwise code that buffers
     * would look faster than it is.
     */
    static long nanos(List<Done> done, List<Closed> closed) {
        return IntStream.range(0, done.size())
                .mapToLong(
                        worker -> done.get(worker).nanos() + closed.get(worker).nanos())
                .max()
                .orElseThrow();
    }

    private static Side side(Race race, Place here, List<Done> done, long nanos) throws Exception {
        Map<String, Long> counts = new HashMap<>();
        done.forEach(worker -> worker.counts().forEach((what, count) -> counts.merge(what, count, Long::sum)));
        long attempts = done.stream().mapToLong(Done::attempts).sum();
        Race.Verdict verdict = race.judge(here, new Race.Tally(attempts, counts));
        return new Side(
                attempts,
                verdict.wrong(),
                verdict.shown(),
                verdict.finding(),
                attempts * (double) TimeUnit.SECONDS.toNanos(1) / nanos,
                counts.containsKey(Place.WIDENED),
                done.stream()
                        .map(Done::failure)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null));
    }

    /** Stops the workers and removes all their resources. */
    @Override
    public void close() {
        workshop.close();
    }
}
