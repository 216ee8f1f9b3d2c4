package dev.holdfast.examples.check.run;

import dev.holdfast.examples.check.client.Task;
import dev.holdfast.examples.check.history.Fault;
import dev.holdfast.examples.check.history.History;
import dev.holdfast.examples.check.history.Recorder;
import dev.holdfast.examples.check.history.SetUp;
import dev.holdfast.examples.check.history.What;
import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.examples.common.ClusterServers;
import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.common.SentinelServers;
import dev.holdfast.examples.common.Servers;
import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.common.Workshop;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.rig.Launcher;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.ServerClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One run: starts everything, follows the plan, and leaves the histories in their folder. */
public final class Run implements AutoCloseable {

    /** Short, so that a run shows how a lock becomes free after its holder died. */
    static final long LEASE_MILLIS = 2_000;

    /** The mild phase begins when the JVMs are warm: a cold client is slower, and more cautious, than one in production. */
    private static final int WARM_UP_WRITES = 600;

    private static final Duration LONGEST_WARM_UP = Duration.ofSeconds(20);

    /** Who writes down what is broken. */
    static final String WHO = "run";

    private final Settings settings;
    private final Workshop workshop;
    private final Recorder history;
    private final Set<Fault> faults = EnumSet.noneOf(Fault.class);
    private final @Nullable ServerClock clock;
    private final Servers servers;
    private final Keeper keeper;
    private final Crew crew;

    private Run(Settings settings, Workshop workshop) throws DemoException, IOException {
        this.settings = settings;
        this.workshop = workshop;
        faults.addAll(settings.faults());
        Files.createDirectories(settings.out());
        Files.writeString(settings.out().resolve("README.txt"), History.format());
        history = new Recorder(settings.out().resolve("run" + History.FILES));
        workshop.add(history);
        clock = clock();
        String prefix = "check-" + UUID.randomUUID().toString().substring(0, 8) + ':';
        servers = workshop.add(servers());
        keeper = new Keeper(workshop.connect(servers.uri(), UnaryOperator.identity()), prefix);
        // Our own servers end with the run. After Ctrl-C they are gone already, and a sweep would wait for them.
        if (!servers.isOwn()) workshop.add(keeper::sweep);
        leaveConnectionsAloneIfNeeded();
        if (settings.mild() && settings.setUp() != SetUp.SINGLE) {
            omit(Fault.RESTART, "only a single server is restarted empty");
        }
        writeFacts();
        Task.Common task = new Task.Common(
                settings.seed(),
                settings.out().toString(),
                prefix,
                settings.leaseMillis(),
                settings.threads(),
                settings.twins(),
                settings.mild());
        boolean wired = faults.contains(Fault.CUT) || faults.contains(Fault.PARTITION) || faults.contains(Fault.SLOW);
        crew = new Crew(servers.uris(), task, new Resource(history), wired, workshop);
        crew.assemble(settings.clients());
    }

    /** Starts servers and clients. Without success nothing stays. */
    public static Run prepare(Settings settings) throws DemoException, InterruptedException {
        return Workshop.open("the check", workshop -> new Run(settings, workshop));
    }

    /** A clock that can be set, if that is to be tried and can be. */
    private @Nullable ServerClock clock() {
        if (settings.setUp() == SetUp.QUORUM) {
            omit(Fault.CLOCK, "a quorum's guarantees assume that clocks do not jump");
        }
        if (settings.setUp() == SetUp.CLUSTER) {
            omit(
                    Fault.CLOCK,
                    "Redis Cluster does not fail over after its clock is set back, until the clock has caught up");
        }
        try {
            return faults.contains(Fault.CLOCK) ? ServerClock.create() : null;
        } catch (UncheckedIOException impossible) {
            omit(Fault.CLOCK, String.valueOf(impossible.getMessage()));
            return null;
        }
    }

    private Servers servers() {
        ServerClock set = clock;
        // Servers in containers cannot reach each other, and lose their files.
        Launcher<LocalRedis> launcher =
                set == null ? LocalRedis::startProcess : arguments -> LocalRedis.start(set, arguments);
        String name = settings.setUp().text();
        return switch (settings.setUp()) {
            case GIVEN -> Servers.given(settings.redis().toArray(String[]::new));
            // For severe faults it writes each change to its file before it answers, and so keeps everything when it is
            // killed.
            case SINGLE ->
                Servers.start(
                        name,
                        1,
                        none -> launcher.start("--appendonly", settings.mild() ? "no" : "yes", "--appendfsync", "no"));
            case QUORUM -> Servers.start(name, 3, launcher);
            case SENTINEL -> new SentinelServers(launcher);
            case CLUSTER -> new ClusterServers(launcher);
        };
    }

    private void leaveConnectionsAloneIfNeeded() {
        if (keeper.isCluster() || !servers.uris().stream().allMatch(Cable::canReach)) {
            String why = "only connections to a single server without TLS can be proxied";
            omit(Fault.CUT, why);
            omit(Fault.PARTITION, why);
            omit(Fault.SLOW, why);
        }
    }

    private void omit(Fault fault, String why) {
        if (faults.remove(fault)) {
            history.add(WHO, What.OMITS, fault.toString(), 0, why);
        }
    }

    private void writeFacts() {
        String version = Run.class.getPackage().getImplementationVersion();
        fact("set-up", settings.setUp().name());
        fact("lease-millis", Long.toString(settings.leaseMillis()));
        fact("seed", Long.toString(settings.seed()));
        fact("seconds", Integer.toString(settings.seconds()));
        fact("clients", Integer.toString(settings.clients()));
        fact("threads", Integer.toString(settings.threads()));
        fact("command", settings.command());
        fact("holdfast", Objects.requireNonNullElse(version, "built from source"));
        fact("redis", keeper.version());
        fact("java", System.getProperty("java.version"));
        fact("system", System.getProperty("os.name") + ' ' + System.getProperty("os.arch"));
        fact("begun", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    }

    private void fact(String name, String value) {
        history.add(WHO, What.FACT, name, 0, value);
    }

    /**
     * Follows the plan until the time is over, and everybody has ended.
     *
     * @param progress gets the seconds that have passed
     */
    public void execute(LongConsumer progress) throws IOException, InterruptedException {
        if (settings.setUp() == SetUp.QUORUM) {
            TimeUnit.MILLISECONDS.sleep(settings.leaseMillis()); // new members do not vote before
        }
        long begun = TimeSource.system().nanos();
        history.begin(begun);
        crew.begin(begun);
        if (settings.mild()) {
            executeMild(progress);
            return;
        }
        Breaker breaker = new Breaker(crew, settings.setUp(), servers, keeper.lock(), clock, history);
        long millis = settings.seconds() * 1_000L;
        long mended = 0;
        long end = millis;
        int inflicted = 0;
        List<Plan.Step> plan = Plan.of(settings.seed(), faults, millis, LEASE_MILLIS);
        Plan.unplanned(faults, plan).forEach(fault -> omit(fault, "the run is too short; raise --seconds"));
        for (Plan.Step step : plan) {
            awaitTime(begun, Math.max(step.at(), mended + Plan.BREATH_MILLIS), progress);
            // Where a failover took longer than planned, the last ones are left out: the end has to be quiet.
            // The first two are not, because some checks have nothing to judge without them.
            boolean inTime = millisSince(begun) < millis - Plan.QUIET_MILLIS;
            if (inTime || inflicted < 2) {
                breaker.inflict(step);
                mended = millisSince(begun);
                if (inflicted++ > 0) end = Math.max(millis, mended + Plan.QUIET_MILLIS / 2 + Plan.BREATH_MILLIS);
            } else {
                String why = "it was planned for " + Text.seconds(step.at() * 1_000)
                        + ", but earlier faults took longer, and the run has to end quietly";
                history.add(WHO, What.OMITS, step.fault().toString(), 0, why);
            }
        }
        awaitTime(begun, end, progress);
        history.add(WHO, What.ENDS, "", 0);
        crew.end();
        readTotal(Task.COUNTER);
        if (settings.twins().contains(Check.COUNTS.twin())) {
            readTotal(Check.COUNTS.twin() + "/hits");
        }
    }

    private void executeMild(LongConsumer progress) throws IOException, InterruptedException {
        crew.awaitWrites(WARM_UP_WRITES, LONGEST_WARM_UP);
        history.add(WHO, What.WARM, "", 0);
        long begun = TimeSource.system().nanos();
        MildBreaker breaker = new MildBreaker(crew, servers, history);
        long millis = settings.seconds() * 1_000L;
        long next = 0;
        for (Plan.Step step : MildPlan.of(settings.seed(), faults, millis)) {
            awaitTime(begun, Math.max(step.at(), next), progress);
            breaker.inflict(step);
            next = millisSince(begun) + MildPlan.BETWEEN_MILLIS;
        }
        awaitTime(begun, Math.max(millis, next), progress);
        if (faults.contains(Fault.RESTART)) {
            breaker.inflict(MildPlan.RESTART);
            TimeUnit.MILLISECONDS.sleep(MildPlan.BETWEEN_MILLIS);
        }
        history.add(WHO, What.ENDS, "", 0);
        crew.end();
    }

    private void readTotal(String counter) {
        keeper.total(counter).ifPresent(total -> history.add(WHO, What.TOTAL, counter, total));
    }

    private static long millisSince(long begun) {
        return Duration.ofNanos(TimeSource.system().nanos() - begun).toMillis();
    }

    private static void awaitTime(long begun, long millis, LongConsumer progress) throws InterruptedException {
        for (long now = millisSince(begun); now < millis; now = millisSince(begun)) {
            progress.accept(now / 1_000);
            TimeUnit.MILLISECONDS.sleep(Math.min(250, millis - now));
        }
        progress.accept(millis / 1_000);
    }

    /** Ends everything that is left, and removes what is on the server. */
    @Override
    public void close() {
        workshop.close();
    }
}
