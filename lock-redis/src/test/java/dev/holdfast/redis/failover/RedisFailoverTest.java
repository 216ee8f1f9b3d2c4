package dev.holdfast.redis.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.fence.InMemoryFenceGate;
import dev.holdfast.lock.fence.StaleTokenException;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.EachServer;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SentinelServers;
import dev.holdfast.rig.RedisClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The primary crashes, freezes, or is replaced without noticing. Clients find the new primary without a restart. */
@Tag("topology")
@Tag("gate")
@Timeout(180)
class RedisFailoverTest {

    private static final LeaseOptions LONG = LeaseOptions.defaults().withDuration(Duration.ofSeconds(20));
    private static final LeaseOptions SHORT = LeaseOptions.defaults().withDuration(Duration.ofSeconds(3));

    private final TimeSource time = TimeSource.system();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private SentinelServers servers;

    @BeforeEach
    void start() {
        servers = SentinelServers.start();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) each.close();
        servers.close();
    }

    @EachServer
    @Test
    @DisplayName("after a crash of the primary, holders keep their locks and waiters are served by the new primary")
    void locksSurviveACrashOfThePrimary() throws Exception {
        Locks one = client();
        Locks two = client();
        LockLease held = one.lock("held", LONG).acquire();
        CompletableFuture<LockLease> waiting =
                two.lock("held", LONG).acquireAsync().toCompletableFuture();
        RedisServer old = servers.primary();
        Prober prober = Prober.start(two);
        copied(old);
        for (RedisServer each : servers.servers()) if (each != old) each.command("SCRIPT", "FLUSH");
        old.kill();
        servers.awaitFailoverFrom(old);
        long over = time.nanos();
        tell("SIGKILL", prober, over);
        assertThat(held.isHeld()).isTrue();
        assertThat(waiting).isNotDone();
        assertThat(held.release()).isEqualTo(ReleaseOutcome.RELEASED);
        LockLease next = waiting.get(30, TimeUnit.SECONDS);
        assertThat(next.fencingToken()).isGreaterThan(held.fencingToken());
        next.close();
        prober.stop();
        assertThat(prober.tokens()).isSorted().doesNotHaveDuplicates();
    }

    @Test
    @DisplayName("a frozen primary is replaced, and its replies are ignored when it resumes")
    void aFrozenPrimaryIsReplacedAndNotUsedAgain() throws Exception {
        Locks one = client();
        Locks two = client();
        RedisServer old = servers.primary();
        Prober prober = Prober.start(one);
        LockLease held = two.lock("held", LONG).acquire();
        copied(old);
        servers.freeze(old);
        RedisServer promoted = servers.awaitFailoverFrom(old);
        tell("SIGSTOP", prober, time.nanos());
        servers.thaw(old);
        Awaitility.await("the old primary is made a replica")
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> old.command("ROLE").startsWith("slave"));
        servers.awaitHealthy();
        assertThat(servers.primary()).isSameAs(promoted);
        prober.stop();
        assertThat(prober.tokens()).isSorted().doesNotHaveDuplicates();
        assertThat(held.isHeld()).as("it was renewed at the new primary").isTrue();
        assertThat(held.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    @DisplayName(
            "a client that is cut off from all Sentinels is refused; one that names only one may use the old primary, but the"
                    + " older token is fenced, and its holder is notified")
    void aClientThatCannotHearOfTheNewPrimary() throws Exception {
        assumeTrue(
                ClientLibrary.chosen() == ClientLibrary.LETTUCE,
                "Redisson replaces the proxies by what is behind them");
        List<FaultProxy> proxies =
                servers.sentinels().stream().map(FaultProxy::new).toList();
        opened.addAll(proxies);
        Locks informed = client();
        RedisTransport namingAll = LettuceTransport.connect(
                SentinelServers.uriOf(proxies.stream().map(FaultProxy::uri).toList()));
        Locks blocked = Locks.builder(RedisLeaseStore.over(namingAll))
                .patience(Duration.ofSeconds(3))
                .build();
        opened.addAll(List.of(blocked, namingAll));
        Locks cutOff = client(LettuceTransport.connect(
                SentinelServers.uriOf(List.of(proxies.get(0).uri()))));
        informed.lock("warm").acquire().close();
        cutOff.lock("warm").acquire().close();
        proxies.forEach(FaultProxy::blackhole);
        RedisServer old = servers.primary();
        copied(old);
        servers.freeze(old);
        servers.awaitFailoverFrom(old);
        acquired(informed, "warm").close();
        // No Sentinel demotes the old primary, which still considers itself one.
        servers.sentinels().forEach(servers::freeze);
        servers.thaw(old);
        Awaitility.await("the old primary notices that its replicas are gone")
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> old.command("INFO", "replication").contains("connected_slaves:0"));
        Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThatThrownBy(
                                () -> blocked.lock("refused").acquire().close())
                        .isInstanceOf(BackendUnavailableException.class)
                        .hasMessageContaining("may have been replaced"));
        LockLease right = acquired(informed, "split");
        LockLease wrong = acquired(cutOff, "split");
        assertThat(old.command("GET", Keys.of("split", "lock"))).isNotEqualTo("(nil)");
        assertThat(right.isHeld() && wrong.isHeld())
                .as("two believe in one lock: replication is asynchronous, and nothing here can prevent it")
                .isTrue();
        InMemoryFenceGate gate = new InMemoryFenceGate();
        gate.admit("account", wrong.fencingToken());
        assertThatThrownBy(() -> gate.admit("account", right.fencingToken())).isInstanceOf(StaleTokenException.class);
        servers.sentinels().forEach(servers::thaw);
        proxies.forEach(FaultProxy::pass);
        // The later grant is reclaimed at the new primary.
        assertThat(right.whenLost().toCompletableFuture().get(60, TimeUnit.SECONDS))
                .isNotNull();
        assertThat(wrong.isHeld()).isTrue();
        LockLease later = acquired(cutOff, "elsewhere");
        assertThat(servers.primary().command("EXISTS", Keys.of("elsewhere", "lock")))
                .isEqualTo("1");
        later.close();
    }

    @Test
    @DisplayName("an old primary that was not demoted and still answers is left as soon as the new one is known")
    void anOldPrimaryThatStillAnswersIsNotUsed() throws Exception {
        assumeTrue(!RedisServer.isOlderThanSeven(), "the ACL of Redis 6.2 cannot deny a subcommand");
        Locks locks = client();
        locks.lock("warm").acquire().close();
        RedisServer old = servers.primary();
        // The old primary refuses the commands by which Sentinels demote it and close its connections.
        assertThat(old.command("ACL", "SETUSER", "default", "-slaveof", "-replicaof", "-client|kill"))
                .isEqualTo("OK");
        assertThat(servers.sentinels().get(0).command("SENTINEL", "FAILOVER", SentinelServers.NAME))
                .isEqualTo("OK");
        RedisServer promoted = servers.awaitFailoverFrom(old);
        Awaitility.await("acquisitions at the new primary")
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> {
                    try (LockLease lease = acquired(locks, "after")) {
                        return lease.isHeld()
                                && promoted.command("EXISTS", Keys.of("after", "lock"))
                                        .equals("1");
                    }
                });
        assertThat(old.command("ROLE")).startsWith("master");
    }

    @Test
    @DisplayName("after a switch-over by hand, the old primary and the new one never have a holder each")
    void aSwitchOverByHandLeavesOneHolder() throws Exception {
        Set<LockLease> inside = ConcurrentHashMap.newKeySet();
        AtomicInteger holds = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        AtomicBoolean over = new AtomicBoolean();
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            Locks locks = client();
            callers.add(new Thread(() -> {
                while (!over.get()) {
                    try (LockLease lease = locks.lock("hot", SHORT).acquireUninterruptibly()) {
                        inside.add(lease);
                        holds.incrementAndGet();
                        LockSupport.parkNanos(5_000_000);
                        if (inside.stream().filter(LockLease::isHeld).count() > 1) overlaps.incrementAndGet();
                        inside.remove(lease);
                    } catch (BackendUnavailableException | OutcomeUnknownException e) {
                        LockSupport.parkNanos(10_000_000);
                    }
                }
            }));
        }
        callers.forEach(Thread::start);
        RedisServer old = servers.primary();
        Awaitility.await().until(() -> holds.get() > 100);
        copied(old);
        servers.sentinels().get(0).command("SENTINEL", "FAILOVER", SentinelServers.NAME);
        servers.awaitFailoverFrom(old);
        int before = holds.get();
        Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> holds.get() > before + 500);
        over.set(true);
        for (Thread caller : callers) caller.join();
        assertThat(overlaps).hasValue(0);
    }

    @Test
    @DisplayName("a silent Sentinel does not prevent clients from finding the new primary")
    void aSilentSentinelDoesNotPreventAFailover() throws Exception {
        Locks locks = client();
        locks.lock("before").acquire().close();
        RedisServer old = servers.primary();
        servers.freeze(servers.sentinels().get(0));
        Prober prober = Prober.start(locks);
        old.kill();
        servers.awaitFailoverFrom(old);
        tell("one Sentinel silent", prober, time.nanos());
        prober.stop();
        assertThat(prober.tokens()).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aFailoverWorksAfterAllSentinelsWereRestarted() throws Exception {
        Locks locks = client();
        Prober prober = Prober.start(locks);
        for (RedisServer sentinel : servers.sentinels()) {
            sentinel.restart();
            servers.awaitHealthy();
        }
        RedisServer old = servers.primary();
        old.kill();
        servers.awaitFailoverFrom(old);
        tell("Sentinels restarted", prober, time.nanos());
        prober.stop();
        assertThat(prober.failures()).isLessThan(prober.tokens().size());
    }

    @Test
    @DisplayName("an old primary that returns after a failover is not used")
    void aReturningOldPrimaryIsNotUsed() throws Exception {
        Locks locks = client();
        RedisServer old = servers.primary();
        Prober prober = Prober.start(locks);
        copied(old);
        old.kill();
        servers.awaitFailoverFrom(old);
        tell("killed and back", prober, time.nanos());
        old.restart();
        servers.awaitHealthy();
        int before = prober.tokens().size();
        Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> prober.tokens().size() > before + 20);
        prober.stop();
        assertThat(prober.tokens()).isSorted().doesNotHaveDuplicates();
        assumeTrue(servers.failovers() == 1, "a busy machine made the Sentinels think that the new primary died too");
        assertThat(old.command("INFO", "commandstats")).doesNotContain("evalsha");
    }

    /** Waits until the replicas have everything that the primary has acknowledged. */
    private static void copied(RedisServer primary) {
        Awaitility.await("replicas have it").atMost(20, TimeUnit.SECONDS).until(() -> {
            // WAIT counts for what came before it on the same connection.
            try (RedisClient client = new RedisClient(URI.create(primary.uri()))) {
                client.command("PING");
                return client.command("WAIT", "2", "1000").equals("2");
            }
        });
    }

    private void tell(String what, Prober prober, long over) {
        long resumed = prober.awaitSuccessAskedAfter(over);
        System.out.printf(
                "failover (%s): first acquisition %d ms after the new primary was announced, longest pause %d ms%n",
                what,
                TimeUnit.NANOSECONDS.toMillis(resumed - over),
                TimeUnit.NANOSECONDS.toMillis(prober.longestPause()));
        assertThat(Duration.ofNanos(resumed - over)).isLessThan(Duration.ofSeconds(20));
    }

    /** Includes the current outage. */
    private static LockLease acquired(Locks locks, String name) {
        return Awaitility.await("a lease of " + name)
                .atMost(60, TimeUnit.SECONDS)
                .ignoreExceptions()
                .until(() -> locks.lock(name, SHORT).acquire(), lease -> true);
    }

    private Locks client() {
        return client(servers.connect());
    }

    private Locks client(RedisTransport transport) {
        Locks locks = Locks.on(RedisLeaseStore.over(transport));
        opened.add(locks);
        opened.add(transport);
        return locks;
    }
}
