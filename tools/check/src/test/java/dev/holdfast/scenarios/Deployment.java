package dev.holdfast.scenarios;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import dev.holdfast.rig.Cluster;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.Sentinels;
import dev.holdfast.rig.ServerClock;
import io.lettuce.core.cluster.SlotHash;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;

/** The servers and applications of one event on loopback, where signals and proxies imitate the faults of a network. */
final class Deployment implements Testbed {

    /** Long enough that a busy machine causes no failover by itself. */
    static final Duration FAILURE_DETECTION = Duration.ofSeconds(3);

    /** How long a primary acknowledges writes that its successor will lack. */
    static final Duration LOST_WINDOW = Duration.ofMillis(500);

    /** Longer than Redisson waits for a replica, including its retries. */
    private static final Duration LONG_LOST_WINDOW = Duration.ofSeconds(6);

    /** Longer than the grace period, which would hide a shorter split brain. */
    private static final Duration SPLIT = HoldfastClient.GRACE_PERIOD.plusSeconds(5);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Runnable losingWrites;
    private Runnable replacement = () -> {};
    private Application subjects;
    private Application rivals;

    /** An event that {@linkplain Event#losesWrites loses writes} runs the task when the lost window opens. */
    Deployment(Runnable losingWrites) {
        this.losingWrites = losingWrites;
    }

    @Override
    public Application subjects() {
        return subjects;
    }

    @Override
    public Application rivals() {
        return rivals;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the resets end with their timer
    public Fault start(Event event) throws IOException {
        return switch (event) {
            case STALL -> {
                LocalRedis server = connected(server());
                yield begun -> {
                    server.freeze();
                    begun.run();
                    SECONDS.sleep(6);
                    server.thaw();
                };
            }
            case SHORT_RESTART -> restart(Duration.ofMillis(500));
            case RESTART -> restart(Duration.ofSeconds(20));
            case EMPTY_RESTART -> emptyRestart();
            case LONG_OUTAGE -> restart(Duration.ofSeconds(35));
            case SLOW_LINK -> {
                Network network = network();
                yield lasting(() -> network.delay(Duration.ofMillis(2500)));
            }
            case RESETS -> {
                LocalRedis server = serverWithUser();
                ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
                resources.push(timer::shutdownNow);
                Runnable reset = () -> server.command("CLIENT", "KILL", "USER", "app");
                yield lasting(() -> timer.scheduleWithFixedDelay(reset, 0, 1, SECONDS));
            }
            case SILENT_DROP -> lasting(network()::dropSilently);
            case MOVED_ENDPOINT, RESET_AND_MOVE -> movedEndpoint(event);
            case HANG_AND_MOVE -> hungEndpoint();
            case SPLIT_BRAIN -> splitBrain();
            case SENTINEL_PAUSE, SENTINEL_FAILOVER, SENTINEL_KILL, SENTINEL_LAG, SENTINEL_HANG ->
                sentinelFailover(event);
            case CLUSTER_KILL, CLUSTER_HANG -> clusterFailover(event);
            case PASSWORD_CHANGE -> {
                LocalRedis server = serverWithUser();
                yield lasting(() -> ok(server, "ACL", "SETUSER", "app", "<old", ">new"));
            }
            case MAXCLIENTS -> {
                LocalRedis server = connected(server());
                yield lasting(() -> ok(server, "CONFIG", "SET", "maxclients", "1"));
            }
            case GC_PAUSE -> {
                ChildApplication child = child(event, Map.of());
                yield begun -> {
                    child.jvm.freeze();
                    begun.run();
                    SECONDS.sleep(10);
                    child.jvm.resume();
                };
            }
            case CLOCK_STEP -> {
                ServerClock clock = ServerClock.create();
                child(event, clock.environment());
                yield lasting(() -> clock.set(Duration.ofSeconds(60)));
            }
            case SHUTDOWN -> {
                String uri = server().uri();
                LocalApplication leaving = new LocalApplication(uri);
                connect(leaving, uri);
                yield begun -> {
                    leaving.beginShutdown();
                    SECONDS.sleep(5);
                    begun.run();
                };
            }
            default -> throw new IllegalArgumentException(event + " needs a real network");
        };
    }

    @Override
    public void replaceLostReplica() {
        replacement.run();
    }

    /** A name with this prefix. On a cluster, it belongs to the primary that fails. */
    static String name(String prefix) {
        return Stream.iterate(0, i -> i + 1)
                .map(i -> prefix + "/" + i)
                .filter(name -> SlotHash.getSlot(name) < SlotHash.SLOT_COUNT / 3)
                .findFirst()
                .orElseThrow();
    }

    /** A fault that is never repaired: all further steps run under it. */
    private static Fault lasting(Runnable change) {
        return begun -> {
            change.run();
            begun.run();
        };
    }

    private Fault restart(Duration downtime) {
        return restart(connected(server("--appendonly", "yes", "--appendfsync", "no")), downtime);
    }

    private Fault emptyRestart() {
        Fault restart = restart(connected(server()), Duration.ofMillis(500));
        return begun -> {
            loseWrites();
            restart.inject(begun);
        };
    }

    private Fault restart(LocalRedis server, Duration downtime) {
        return begun -> {
            server.kill();
            begun.run();
            keepDown(server, downtime);
            server.restart();
        };
    }

    /** As at a hosted service: the old primary acknowledges writes for a moment after the promotion. */
    private Fault movedEndpoint(Event event) {
        LocalRedis primary = server();
        LocalRedis replica = replicaOf(primary);
        until(() -> replica.command("ROLE").contains("connected"));
        connected(primary);
        return begun -> {
            ok(replica, "REPLICAOF", "NO", "ONE");
            begun.run();
            loseWrites();
            if (event == Event.RESET_AND_MOVE) {
                primary.command("CLIENT", "KILL", "USER", "default");
                SECONDS.sleep(1);
            }
            primary.kill();
            keepDown(primary, Duration.ofMillis(500));
            ok(replica, "CONFIG", "SET", "port", Integer.toString(primary.port()));
            replacement = () -> replicaOf(primary);
        };
    }

    /** As after a DNS change: open connections stay with the hung primary, and nothing closes them. */
    private Fault hungEndpoint() {
        LocalRedis primary = server();
        LocalRedis replica = replicaOf(primary);
        until(() -> replica.command("ROLE").contains("connected"));
        Network network = own(new Network(primary));
        connect(new LocalApplication(network.uri()), network.uri());
        return begun -> {
            failAheadOfReplicas(primary, List.of(replica), primary::freeze);
            begun.run();
            SECONDS.sleep(8);
            ok(replica, "REPLICAOF", "NO", "ONE");
            network.moveTo(replica.address());
        };
    }

    /** The rivals move to the promoted replica, while the subjects stay with the old primary until it is demoted. */
    private Fault splitBrain() {
        LocalRedis primary = server();
        LocalRedis replica = replicaOf(primary);
        until(() -> replica.command("ROLE").contains("connected"));
        Network ofSubjects = own(new Network(primary));
        Network ofRivals = own(new Network(primary));
        connect(new LocalApplication(ofSubjects.uri()), ofRivals.uri());
        return begun -> {
            ok(replica, "REPLICAOF", "NO", "ONE");
            loseWrites();
            ofRivals.reconnectTo(replica);
            begun.run();
            MILLISECONDS.sleep(SPLIT.toMillis());
            ok(primary, "REPLICAOF", replica.host(), Integer.toString(replica.port()));
            ofSubjects.reconnectTo(replica);
        };
    }

    private Fault sentinelFailover(Event event) {
        Sentinels<LocalRedis> group = own(new Sentinels<>("main"));
        group.form(LocalRedis::startProcess, LocalRedis::startSentinel, FAILURE_DETECTION);
        connect(new LocalApplication(group.uri()), group.uri());
        return begun -> {
            LocalRedis primary = group.primary();
            List<LocalRedis> replicas = group.servers().stream()
                    .filter(each -> !each.equals(primary))
                    .toList();
            switch (event) {
                case SENTINEL_HANG -> failAheadOfReplicas(primary, replicas, () -> group.freeze(primary));
                case SENTINEL_KILL, SENTINEL_LAG -> {
                    Duration window = event == Event.SENTINEL_LAG ? LONG_LOST_WINDOW : LOST_WINDOW;
                    failAheadOfReplicas(primary, replicas, window, primary::kill);
                    reservePort(primary);
                }
                case SENTINEL_PAUSE -> {
                    ok(primary, "CLIENT", "PAUSE", "5000", "WRITE");
                    promote(group, replicas);
                }
                default -> failAheadOfReplicas(primary, replicas, () -> promote(group, replicas));
            }
            begun.run();
            group.awaitFailoverFrom(primary);
            group.awaitHealthy();
            if (event.electsPrimary()) replacement = () -> replicaOf(group.primary());
        };
    }

    private static void promote(Sentinels<LocalRedis> group, List<LocalRedis> replicas) {
        ok(group.sentinels().get(0), "SENTINEL", "FAILOVER", "main");
        until(() -> replicas.stream().anyMatch(each -> each.command("ROLE").startsWith("master")));
    }

    private Fault clusterFailover(Event event) {
        Cluster<LocalRedis> cluster = own(new Cluster<>(LocalRedis::startProcess));
        cluster.form(3, 0);
        LocalRedis primary = cluster.primaryOf(0);
        List<LocalRedis> replicas = List.of(cluster.addReplica(primary));
        for (LocalRedis node : cluster.servers())
            ok(node, "CONFIG", "SET", "cluster-node-timeout", Long.toString(FAILURE_DETECTION.toMillis()));
        connect(new LocalApplication(cluster.uri()), cluster.uri());
        return begun -> {
            if (event == Event.CLUSTER_HANG) failAheadOfReplicas(primary, replicas, () -> cluster.freeze(primary));
            else {
                failAheadOfReplicas(primary, replicas, () -> cluster.kill(primary));
                reservePort(primary);
            }
            begun.run();
            cluster.awaitFailoverFrom(primary, 0);
            cluster.awaitHealthy();
            replacement = () -> replicaOf(cluster.primaryOf(0));
        };
    }

    private void failAheadOfReplicas(LocalRedis primary, List<LocalRedis> replicas, Runnable failure)
            throws InterruptedException {
        failAheadOfReplicas(primary, replicas, LOST_WINDOW, failure);
    }

    /** On loopback a replica hardly lags. So its link is cut before the failure, and a wrong password keeps it from reconnecting. */
    private void failAheadOfReplicas(LocalRedis primary, List<LocalRedis> replicas, Duration window, Runnable failure)
            throws InterruptedException {
        for (LocalRedis replica : replicas) ok(replica, "CONFIG", "SET", "masterauth", "wrong");
        primary.command("CLIENT", "KILL", "TYPE", "replica");
        loseWrites(window);
        failure.run();
        for (LocalRedis replica : replicas)
            until(() -> replica.command("CONFIG", "SET", "masterauth", "").equals("OK"));
    }

    private void loseWrites() throws InterruptedException {
        loseWrites(LOST_WINDOW);
    }

    private void loseWrites(Duration window) throws InterruptedException {
        losingWrites.run();
        MILLISECONDS.sleep(window.toMillis());
    }

    private LocalRedis server(String... settings) {
        return own(LocalRedis.startProcess(settings));
    }

    private LocalRedis replicaOf(LocalRedis primary) {
        return server("--replicaof", primary.host(), Integer.toString(primary.port()));
    }

    private LocalRedis connected(LocalRedis server) {
        connect(new LocalApplication(server.uri()), server.uri());
        return server;
    }

    /** The subjects log in as the user "app", and the rivals as the default user. */
    private LocalRedis serverWithUser() {
        LocalRedis server = server();
        ok(server, "ACL", "SETUSER", "app", "on", ">old", "~*", "&*", "+@all");
        connect(new LocalApplication(server.uri().replace("//", "//app:old@")), server.uri());
        return server;
    }

    private Network network() {
        LocalRedis server = server();
        Network network = own(new Network(server));
        connect(new LocalApplication(network.uri()), server.uri());
        return network;
    }

    private ChildApplication child(Event event, Map<String, String> environment) throws IOException {
        String uri = server().uri();
        ChildApplication child =
                new ChildApplication(uri, environment, Report.LOOPBACK.file(Scenario.label(event) + ".log"));
        connect(child, uri);
        return child;
    }

    private void connect(Application application, String rivalUri) {
        subjects = application;
        rivals = new LocalApplication(rivalUri);
        resources.push(subjects::close);
        resources.push(rivals::close);
    }

    private void keepDown(LocalRedis killed, Duration downtime) throws IOException, InterruptedException {
        Socket port = reservePort(killed);
        MILLISECONDS.sleep(downtime.toMillis());
        port.close();
    }

    /** Keeps the server of a concurrent event off the port of a killed one. Connections are still refused. */
    private Socket reservePort(LocalRedis killed) throws IOException {
        Socket socket = own(new Socket());
        socket.setReuseAddress(true);
        socket.bind(killed.address());
        return socket;
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    static void until(Callable<Boolean> condition) {
        await().dontCatchUncaughtExceptions()
                // Sentinel closes all connections of the replica that it promotes.
                .ignoreException(UncheckedIOException.class)
                .pollInterval(20, MILLISECONDS)
                .atMost(60, SECONDS)
                .until(condition);
    }

    static void ok(LocalRedis server, String... command) {
        String reply = server.command(command);
        if (!reply.equals("OK")) throw new IllegalStateException(String.join(" ", command) + ": " + reply);
    }

    @Override
    public void close() throws Exception {
        while (!resources.isEmpty()) resources.pop().close();
    }
}
