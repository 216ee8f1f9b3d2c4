package dev.holdfast.examples.demo.metrics;

import static dev.holdfast.examples.demo.metrics.Incident.NAME;
import static dev.holdfast.examples.demo.metrics.Incident.until;
import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import dev.holdfast.Holdfast;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.sequence.Sequencer;
import dev.holdfast.counter.sequence.SequencerOptions;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.fence.InMemoryFenceGate;
import dev.holdfast.lock.fence.StaleTokenException;
import dev.holdfast.lock.schedule.RunOnce;
import dev.holdfast.redis.resilience4j.CircuitBreakingTransport;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.DelayProxy;
import dev.holdfast.rig.LocalRedis;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Produces each cause that the runbook names on a real server, and lets promtool evaluate the alerts on the real meters.
 * Skipped where there is no promtool.
 */
@Tag("long")
final class RunbookCausesTest {

    private static final String UNREACHABLE = "alertname='HoldfastRedisUnreachable'";
    private static final String REFUSING = "alertname='HoldfastRedisRefusing'";
    private static final String CALLS_FAILING = "alertname='HoldfastCallsFailing'";
    private static final String NO_LEADER = "alertname='HoldfastNoLeader'";
    private static final String EXPIRED = "alertname='HoldfastLeaseLost', cause='expired'";
    private static final String FORGOTTEN = "alertname='HoldfastLeaseLost', cause='refused'";
    private static final String RESTARTED = "alertname='HoldfastRedisRestarted'";
    private static final String STALE_WRITE = "alertname='HoldfastStaleWriteRefused'";
    private static final String RENEWAL_FAILING = "alertname='HoldfastRenewalFailing'";
    private static final String RENEWAL_LATE = "alertname='HoldfastRenewalLate'";
    private static final String STUCK = "alertname='HoldfastStuckHolder'";
    private static final String SKIPPING = "alertname='HoldfastLongHoldRefusesCallers'";
    private static final String HANGING = "alertname='HoldfastStuckWaiter'";
    private static final String NOT_ANSWERING = "alertname='HoldfastProcessNotAnswering'";
    private static final String LONG_WAITS = "alertname='HoldfastWaitsTooLong'";
    private static final String ABANDONED = "alertname='HoldfastLeaseAbandoned'";
    private static final String STREAM = "alertname='HoldfastStreamStands'";

    private static final String LOST = "holdfast_lock_lost_total";
    private static final LeaseOptions BRIEF = LeaseOptions.defaults().withDuration(Duration.ofSeconds(1));

    /** Most of an incident is waiting. */
    private static final int AT_A_TIME = 5;

    private interface Script {
        Recording play(Incident incident) throws Exception;
    }

    private interface Fault {
        void cause(Incident incident) throws Exception;
    }

    /** A cause, and the labels of the alerts that it fires; none if all have to stay silent. */
    private record Cause(String name, Script script, List<String> alerts) {}

    @TempDir
    private Path directory;

    private static Cause cause(String name, Script script, String... alerts) {
        return new Cause(name, script, List.of(alerts));
    }

    private static List<Cause> causes() {
        return List.of(
                cause("the process is paused", RunbookCausesTest::paused, EXPIRED, RENEWAL_LATE),
                cause("nothing is wrong", RunbookCausesTest::healthy),
                cause("Redis is down", failing(in -> in.redis.kill()), UNREACHABLE, CALLS_FAILING),
                cause("Redis does not reply", failing(in -> in.redis.freeze()), UNREACHABLE, CALLS_FAILING),
                cause("Redis is loading its data", failing(RunbookCausesTest::load), UNREACHABLE),
                cause("Redis is out of connections", failing(RunbookCausesTest::exhaustConnections), UNREACHABLE),
                cause("the circuit breaker is open", RunbookCausesTest::openBreaker, UNREACHABLE, CALLS_FAILING),
                cause("Redis is out of memory", failing("CONFIG SET maxmemory 1"), REFUSING, CALLS_FAILING),
                cause("an ACL permission is missing", failing("ACL SETUSER default -evalsha -eval"), REFUSING),
                cause("the password has changed", failing(RunbookCausesTest::changePassword, "NOAUTH"), REFUSING),
                cause("a counter meets a full server", RunbookCausesTest::fullForCounter, REFUSING, CALLS_FAILING),
                cause("a key has the wrong type", failing("MSET holdfast:{orders:2}:queue x"), REFUSING),
                cause("the server has become a replica", failing(RunbookCausesTest::demote), CALLS_FAILING),
                cause("too few replicas", failing("CONFIG SET min-replicas-to-write 1"), CALLS_FAILING),
                cause("a semaphore has another size", RunbookCausesTest::otherSize, CALLS_FAILING),
                cause("no candidate reaches Redis", RunbookCausesTest::electionWithoutRedis, NO_LEADER),
                cause("the leader's task fails", RunbookCausesTest::failingLeader, NO_LEADER),
                cause("a stranger holds the election's lock", RunbookCausesTest::strangerLeads, NO_LEADER),
                cause("no reply for a whole lease", lost(9, in -> in.redis.freeze()), EXPIRED, RENEWAL_FAILING),
                cause("a lease is dropped", RunbookCausesTest::dropped, ABANDONED, EXPIRED),
                cause("the maximum hold is exceeded", RunbookCausesTest::heldTooLong, EXPIRED),
                cause("a failover that the grace period did not cover", RunbookCausesTest::failover, FORGOTTEN),
                cause("a restart without persistence", RunbookCausesTest::restart, RESTARTED),
                cause("FLUSHALL", lost(9, in -> in.send("FLUSHALL")), FORGOTTEN),
                cause("eviction", lost(9, RunbookCausesTest::evict), FORGOTTEN),
                cause("a write after the loss", RunbookCausesTest::lateWrite, STALE_WRITE, EXPIRED),
                cause("two locks for one resource", RunbookCausesTest::twoLocks, STALE_WRITE),
                cause("a long script", RunbookCausesTest::longScript, RENEWAL_FAILING),
                cause("a holder is stuck", RunbookCausesTest::stuck, STUCK),
                cause("a holder is stuck, and scrapes fail", in -> stuck(in).thenUnanswered(), NOT_ANSWERING),
                cause("a job hangs, and later runs are skipped", RunbookCausesTest::hungJob, SKIPPING),
                cause("runs are skipped during a finished job's minimum hold", RunbookCausesTest::finishedJob),
                cause("another program's key has no TTL", RunbookCausesTest::foreignKey, HANGING),
                cause("a healthy election without its meters", RunbookCausesTest::standingBy),
                cause("long holds", contended(2, 1200), LONG_WAITS),
                cause("many callers", contended(30, 50), LONG_WAITS),
                cause("notifications are lost", RunbookCausesTest::withoutPublish, LONG_WAITS),
                cause("slow round trips", RunbookCausesTest::slowServer, LONG_WAITS),
                cause("an event never comes", stream(2), STREAM),
                cause("a handler fails", stream(1), STREAM));
    }

    @TestFactory
    Stream<DynamicTest> eachCauseFiresItsAlerts() {
        Promtool.find();
        ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME);
        List<DynamicTest> tests = new ArrayList<>();
        for (Cause cause : causes()) {
            Future<Recording> recording = threads.submit(() -> {
                try (Incident incident = new Incident()) {
                    return cause.script().play(incident);
                }
            });
            tests.add(DynamicTest.dynamicTest(cause.name(), () -> evaluate(cause, recording.get(3, TimeUnit.MINUTES))));
        }
        threads.shutdown();
        return tests.stream();
    }

    @Test
    void eachAlertHasACause() throws IOException {
        String fired = causes().stream().map(Cause::alerts).toList().toString();
        assertThat(Pattern.compile("- alert: (\\w+)")
                        .matcher(Files.readString(Dashboard.DIRECTORY.resolve("alerts.yml")))
                        .results())
                .isNotEmpty()
                .allSatisfy(alert -> assertThat(fired).contains("'" + alert.group(1) + "'"));
    }

    private void evaluate(Cause cause, Recording recording) throws Exception {
        // A busy machine makes calls and renewals late.
        List<Map<String, Object>> expectations = cause.alerts().isEmpty()
                ? List.of(fired("alertname!~'HoldfastWaitsTooLong|HoldfastRenewalLate'", false))
                : cause.alerts().stream().map(labels -> fired(labels, true)).toList();
        String interval = Recording.INTERVAL_SECONDS + "s";
        Map<String, Object> file = Map.of(
                "rule_files",
                List.of(Dashboard.DIRECTORY.resolve("alerts.yml").toRealPath().toString()),
                "evaluation_interval",
                interval,
                "tests",
                List.of(Map.of(
                        "interval", interval, "input_series", recording.series(), "promql_expr_test", expectations)));
        // JSON is YAML as well.
        Files.writeString(directory.resolve("test.yml"), new Gson().toJson(file));
        Promtool.isContent(directory, "test rules test.yml");
    }

    private static Map<String, Object> fired(String labels, boolean expected) {
        return Map.of(
                "expr",
                "group(count_over_time(ALERTS{alertstate='firing', " + labels + "}[1h]))",
                "eval_time",
                Recording.SCRAPES * Recording.INTERVAL_SECONDS + "s",
                "exp_samples",
                expected ? List.of(Map.of("labels", "{}", "value", 1)) : List.of());
    }

    /** The user may not ask for INFO, which the client tries in the background. */
    private static Recording healthy(Incident in) throws Exception {
        in.redis.command("ACL", "SETUSER", "default", "-@dangerous");
        Holdfast holdfast = in.connect(in.redis.uri(), client -> client.commandTimeout(Duration.ofMinutes(1)));
        LockLease lease = in.hold(holdfast, 9);
        assertThat(holdfast.lock(NAME).tryAcquire()).isEmpty();
        holdfast.counter("views").increment();
        until(() -> in.scrape().max("holdfast_lock_renewal_lag_seconds_count") > 0);
        lease.close();
        awaitNoHolds(in);
        return in.lasting();
    }

    /** Gauges are cached briefly, and a recording would extend a hold that they still show. */
    private static void awaitNoHolds(Incident in) {
        until(() -> in.scrape().max("holdfast_lock_held") == 0);
    }

    private static Script failing(String command) {
        return failing(
                in -> assertThat(in.redis.command(command.split(" ", -1))).isEqualTo("OK"));
    }

    /** The exception of an acquisition, as text; empty if there is none. */
    private static String failureOf(Holdfast holdfast) throws InterruptedException {
        try {
            holdfast.lock("orders:2").acquire().close();
            return "";
        } catch (HoldfastException e) {
            return e.toString();
        }
    }

    private static Script failing(Fault fault) {
        return failing(fault, "Exception");
    }

    private static Script failing(Fault fault, String message) {
        return in -> {
            Holdfast holdfast = in.connect();
            fault.cause(in);
            // The fault may take effect later, and the first failure may be that of a connection that is just closing.
            until(() -> failureOf(holdfast).contains(message));
            in.begin();
            return in.failing(holdfast);
        };
    }

    private static void load(Incident in) throws IOException {
        in.redis.command("DEBUG", "POPULATE", "3000", "key", "2000");
        in.redis.command("CONFIG", "SET", "key-load-delay", "20000", "rdbcompression", "no");
        in.redis.command("CONFIG", "SET", "loading-process-events-interval-bytes", "1024");
        in.send("DEBUG RELOAD");
        until(() -> in.redis.command("DBSIZE").startsWith("-LOADING"));
    }

    private static void exhaustConnections(Incident in) throws IOException {
        in.send("MULTI\r\nCONFIG SET maxclients 1\r\nCLIENT KILL TYPE normal\r\nCLIENT KILL TYPE pubsub\r\nEXEC");
    }

    private static void changePassword(Incident in) throws IOException {
        in.redis.command("CONFIG", "SET", "requirepass", "new");
        in.send("AUTH new\r\nCLIENT KILL TYPE normal");
    }

    private static void demote(Incident in) {
        LocalRedis primary = in.server();
        in.redis.command("REPLICAOF", primary.host(), "" + primary.port());
    }

    private static Recording openBreaker(Incident in) throws Exception {
        CircuitBreaker breaker = CircuitBreaker.ofDefaults("redis");
        Holdfast holdfast =
                in.connect(in.redis.uri(), identity(), each -> CircuitBreakingTransport.around(each, breaker));
        breaker.transitionToForcedOpenState();
        return in.failing(holdfast);
    }

    private static Recording fullForCounter(Incident in) throws Exception {
        Holdfast holdfast = in.connect();
        in.redis.command("CONFIG", "SET", "maxmemory", "1");
        assertThatThrownBy(holdfast.counter("views")::increment).isInstanceOf(HoldfastException.class);
        return in.lasting();
    }

    private static Recording restart(Incident in) throws Exception {
        LockLease lease = in.hold(in.connect(), 30);
        in.redis.restart();
        until(() -> in.scrape().max("holdfast_lock_grace_periods_total") > 0);
        assertThat(lease.isHeld()).isTrue();
        return in.once("holdfast_lock_grace_periods_total");
    }

    private static Recording otherSize(Incident in) throws Exception {
        in.closedLater(in.connect().semaphore("gateway", 1).acquire());
        Holdfast other = in.connect();
        assertThatThrownBy(other.semaphore("gateway", 2)::acquire).isInstanceOf(HoldfastException.class);
        return in.lasting();
    }

    private static LeaderElection candidate(Incident in, Holdfast holdfast) {
        return in.closedLater(LeaderElection.builder(holdfast.lock(NAME))
                .listener(in.meters.election(NAME))
                .build());
    }

    private static Recording electionWithoutRedis(Incident in) throws Exception {
        LeaderElection candidate = candidate(in, in.connect());
        in.redis.kill();
        candidate.campaign();
        return in.once("holdfast_election_failures_total");
    }

    private static Recording failingLeader(Incident in) throws Exception {
        candidate(in, in.connect()).runWhileLeader(task -> new Thread(task).start(), leadership -> {
            throw new IllegalStateException("the task fails");
        });
        // A scrape rarely meets the moment in which it leads.
        AtomicReference<Recording> recording = new AtomicReference<>();
        until(() -> {
            recording.set(in.once("holdfast_election_failures_total"));
            return recording.get().after().max("holdfast_election_leading") == 0;
        });
        return recording.get();
    }

    private static Recording strangerLeads(Incident in) throws Exception {
        in.hold(in.closedLater(Holdfast.connect(in.redis.uri())), 30);
        candidate(in, in.connect()).campaign();
        Incident.until(() -> in.scrape().text().contains("holdfast_lock_waiting{group=\"orders\""));
        return in.lasting();
    }

    private static Recording paused(Incident in) throws Exception {
        try (ChildJvm jvm = ChildJvm.start(null, ChildJvm.SHORT_LIVED, PausedProgram.class, in.redis.uri())) {
            BlockingQueue<Scrape> scrapes = new LinkedBlockingQueue<>();
            jvm.listen(Scrape.class, scrapes::add, () -> scrapes.add(new Scrape("")));
            jvm.send(new PausedProgram.Request());
            Scrape before = scrapes.take();
            jvm.freeze();
            // Until a renewal is overdue by more than a second.
            long ttl = PausedProgram.LONG_LEASE.toMillis() * 2 / 3 - 1300;
            until(() -> Long.parseLong(in.redis.command("PTTL", "holdfast:{long}:lock")) < ttl);
            until(() -> in.redis.command("EXISTS", "holdfast:{short}:lock").equals("0"));
            jvm.resume();
            AtomicReference<Scrape> after = new AtomicReference<>(before);
            until(() -> {
                jvm.send(new PausedProgram.Request());
                after.set(scrapes.take());
                return after.get().max(LOST) > 0 && after.get().max("holdfast_lock_renewal_lag_seconds_max") > 1;
            });
            jvm.kill();
            return new Recording(before, after.get(), false);
        }
    }

    private static Script lost(int leaseSeconds, Fault fault) {
        return in -> {
            in.hold(in.connect(in.redis.uri(), client -> client.commandTimeout(Duration.ofSeconds(1))), leaseSeconds);
            fault.cause(in);
            return in.once(LOST);
        };
    }

    private static void evict(Incident in) {
        in.redis.command("CONFIG", "SET", "maxmemory-policy", "volatile-ttl", "maxmemory", "1");
        until(() -> in.redis.command("EXISTS", "holdfast:{" + NAME + "}:lock").equals("0"));
        in.redis.command("CONFIG", "SET", "maxmemory", "0");
    }

    private static Recording failover(Incident in) throws Exception {
        LocalRedis replica = in.server("--replicaof", in.redis.host(), "" + in.redis.port());
        until(() -> replica.command("INFO", "replication").contains("master_link_status:up"));
        DelayProxy endpoint = in.closedLater(new DelayProxy(in.redis.address(), Duration.ZERO));
        Holdfast holdfast = in.connect(endpoint.uri(), identity());
        // From here on it misses all writes.
        replica.command("REPLICAOF", "NO", "ONE");
        in.hold(holdfast, 12);
        // A new client enters before the holder can reclaim its lock.
        try (Holdfast newcomer = Holdfast.connect(replica.uri())) {
            newcomer.lock(NAME).acquire().close();
        }
        endpoint.moveTo(replica.address());
        in.redis.kill();
        return in.once(LOST);
    }

    private static Recording dropped(Incident in) throws Exception {
        DistributedLock lock = in.connect().lock(NAME, BRIEF.withDuration(Duration.ofSeconds(6)));
        Thread forgetful = new Thread(lock::acquireUninterruptibly);
        forgetful.start();
        forgetful.join();
        until(() -> {
            System.gc();
            Thread.sleep(500);
            return in.scrape().max("holdfast_lock_abandoned_total") > 0;
        });
        return in.once(LOST);
    }

    private static Recording heldTooLong(Incident in) throws Exception {
        in.closedLater(in.connect()
                .lock(NAME, BRIEF.withMaximumHold(Duration.ofMillis(1)))
                .acquire());
        return in.once(LOST);
    }

    private static Recording lateWrite(Incident in) throws Exception {
        Holdfast holdfast = in.connect();
        LockLease late = holdfast.lock(NAME, BRIEF.withRenewal(LeaseOptions.Renewal.MANUAL))
                .acquire();
        late.whenLost().toCompletableFuture().join();
        return refusedWrite(in, late, in.hold(holdfast, 30));
    }

    private static Recording twoLocks(Incident in) throws Exception {
        Holdfast holdfast = in.connect();
        LockLease first = in.closedLater(holdfast.lock("orders:2").acquire());
        return refusedWrite(in, first, in.hold(holdfast, 30));
    }

    private static Recording refusedWrite(Incident in, LockLease older, LockLease newer) {
        InMemoryFenceGate gate = new InMemoryFenceGate().telling(in.meters.fence("ledger"));
        gate.admit(NAME, newer.fencingToken());
        assertThatThrownBy(() -> gate.admit(NAME, older.fencingToken())).isInstanceOf(StaleTokenException.class);
        return in.once("holdfast_fence_refused_total");
    }

    private static Recording longScript(Incident in) throws Exception {
        in.hold(in.connect(), 9);
        in.send("CONFIG SET busy-reply-threshold 10\r\nEVAL \"while true do end\" 0");
        return in.once("holdfast_lock_renewal_failures_total");
    }

    /** A deadlock shows in the same way: somebody holds, and somebody waits. */
    private static Recording stuck(Incident in) throws Exception {
        Holdfast holdfast = in.connect();
        in.hold(holdfast, 30);
        CompletableFuture<LockLease> waiter = holdfast.lock(NAME).acquireAsync().toCompletableFuture();
        in.once("holdfast_lock_waiting{");
        assertThat(waiter).isNotDone();
        return in.lasting();
    }

    private static RunOnce job(Incident in) throws InterruptedException {
        Holdfast holdfast = in.connect(in.redis.uri(), client -> client.commandTimeout(Duration.ofMinutes(1)));
        return RunOnce.builder(holdfast.lock(NAME))
                .minimumHold(Duration.ofHours(1))
                .build();
    }

    private static Recording skippedRun(Incident in, RunOnce job) {
        job.asRunnable(() -> {
                    throw new AssertionError("the run was not skipped");
                })
                .run();
        return in.lasting();
    }

    private static Recording hungJob(Incident in) throws Exception {
        RunOnce other = job(in);
        AtomicReference<Recording> recording = new AtomicReference<>();
        job(in).asRunnable(() -> {
                    in.once("holdfast_lock_held_longest_seconds{");
                    recording.set(skippedRun(in, other));
                })
                .run();
        return recording.get();
    }

    private static Recording finishedJob(Incident in) throws Exception {
        RunOnce job = job(in);
        job.asRunnable(() -> in.once("holdfast_lock_held_longest_seconds{")).run();
        awaitNoHolds(in);
        return skippedRun(in, job);
    }

    private static Recording foreignKey(Incident in) throws Exception {
        Holdfast holdfast = in.connect();
        holdfast.plainCounter(NAME).increment();
        CompletableFuture<?> waiter = holdfast.plainLock(NAME).acquireAsync().toCompletableFuture();
        in.once("holdfast_lock_waiting_longest_seconds{");
        assertThat(waiter).isNotDone();
        return in.lasting();
    }

    private static Recording standingBy(Incident in) throws Exception {
        Holdfast holdfast = in.connect();
        for (int i = 0; i < 2; i++)
            in.closedLater(LeaderElection.builder(holdfast.lock(NAME)).build()).campaign();
        in.once("holdfast_lock_held_longest_seconds{");
        return in.lasting();
    }

    private static Script contended(int callers, int holdMillis) {
        return in -> {
            Holdfast holdfast = in.connect();
            contend(Stream.generate(() -> holdfast).limit(callers).toList(), holdMillis);
            return in.lasting();
        };
    }

    private static void contend(List<Holdfast> callers, int holdMillis) {
        CompletableFuture.allOf(callers.stream()
                        .map(caller -> caller.lock(NAME)
                                .acquireAsync()
                                .thenAcceptAsync(
                                        LockLease::close,
                                        CompletableFuture.delayedExecutor(holdMillis, TimeUnit.MILLISECONDS))
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    private static Recording withoutPublish(Incident in) throws Exception {
        in.redis.command("ACL", "SETUSER", "default", "-publish");
        List<Holdfast> clients = List.of(in.connect(), in.connect(), in.connect(), in.connect());
        // Waiters poll at random times within a second.
        until(() -> {
            in.begin();
            contend(clients, 200);
            return in.scrape().max("holdfast_lock_acquire_seconds_max{group=\"orders\"") > 1;
        });
        return in.lasting();
    }

    private static Recording slowServer(Incident in) throws Exception {
        Holdfast holdfast = in.connect(in.redis.uri(), client -> client.commandTimeout(Duration.ofMinutes(1)));
        in.redis.command("CLIENT", "PAUSE", "2000");
        holdfast.lock(NAME).acquire().close();
        return in.lasting();
    }

    private static Script stream(int firstOffered) {
        return in -> {
            Sequencer<String> parcels = in.closedLater(Sequencer.on(
                    in.connect().counters(),
                    "parcels:1",
                    Codec.text(),
                    SequencerOptions.defaults().withLease(Duration.ofSeconds(1)),
                    event -> {
                        throw new IllegalStateException("the handler fails");
                    }));
            for (int number = firstOffered; number <= 2; number++) parcels.offer(number, "parcel");
            in.once("holdfast_sequencer_standing_seconds_max");
            return in.lasting();
        };
    }
}
