package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.PlainLock;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.NamespacedTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.FaultProxy.Cut;
import dev.holdfast.redis.testing.Monitor;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SecurityPage;
import dev.holdfast.redis.testing.SentinelServers;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The plain lock on the wire, beside other programs' commands, and with replies that are lost. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RedisPlainLockTest {

    private static final String KEY = "lock:order:42";

    /** Longer than any test, so that nothing passes because a lease has expired or was renewed. */
    private static final LeaseOptions HOUR = LeaseOptions.defaults().withDuration(Duration.ofHours(1));

    private final RedisServer server = RedisServer.shared();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) each.close();
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    private Locks client(RedisTransport transport) {
        return closing(Locks.builder(RedisLeaseStore.over(transport))
                .patience(Duration.ofSeconds(30))
                .build());
    }

    private Locks client(String uri) {
        return client(closing(ClientLibrary.chosen().connect(uri)));
    }

    private PlainLock lock(String uri) {
        return client(uri).plainLock(KEY).withOptions(HOUR);
    }

    /** The commands on the key since the last call, without the calls of scripts. */
    private static List<String> onKey(Monitor monitor, String key) {
        return monitor.commands().stream()
                .filter(line -> line.contains('"' + key + '"') && !line.contains("\"EVAL"))
                .map(line -> (line.contains(" lua] ") ? "lua " : "")
                        + line.substring(line.indexOf('"')).replace("\"", ""))
                .toList();
    }

    @Test
    void itIsTheClassicLockOnTheKeyAsGivenAndLeavesNothing() throws InterruptedException {
        RedisTransport transport = closing(ClientLibrary.chosen().connect(server.uri()));
        PlainLock lock = client(NamespacedTransport.in("staging").apply(transport))
                .plainLock(KEY)
                .withOptions(HOUR);
        // The first command is a script: the connection has yet to learn that it may PING.
        lock.acquire().close();
        Monitor monitor = closing(new Monitor(server));
        Lease lease = lock.acquire();
        List<String> acquiring = onKey(monitor, KEY);
        String value = server.command("GET", KEY);
        String where = ClientLibrary.chosen() == ClientLibrary.REDISSON ? "lua " : "";
        assertThat(acquiring).containsExactly(where + "SET " + KEY + " " + value + " NX PX 3600000");
        assertThat(server.command("KEYS", "*")).isEqualTo(KEY);
        server.command("PEXPIRE", KEY, "100000");
        monitor.commands();
        lease.renew();
        assertThat(onKey(monitor, KEY))
                .containsExactly("lua GET " + KEY, "lua PTTL " + KEY, "lua PEXPIRE " + KEY + " 3600000");
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(onKey(monitor, KEY)).containsExactly("lua GET " + KEY, "lua DEL " + KEY);
        assertThat(server.command("DBSIZE")).isEqualTo("0");
        Lease next = lock.acquire();
        assertThat(server.command("GET", KEY)).isNotEqualTo(value).hasSizeGreaterThan(22);
        next.close();
    }

    @Test
    void theDefaultLockTakesItsKeyWithSetNxPx() throws InterruptedException {
        Locks locks = client(server.uri());
        Monitor monitor = closing(new Monitor(server));
        locks.lock("job").acquire().close();
        locks.all("job", "other").acquire().close();
        assertThat(onKey(monitor, "holdfast:{job}:lock"))
                .filteredOn(line -> line.startsWith("lua SET "))
                .hasSize(2)
                .allMatch(line -> line.endsWith(" NX PX 30000"));
    }

    @Test
    void itWaitsForAKeyOfAnyTypeAndLeavesItAlone() throws InterruptedException {
        PlainLock lock = lock(server.uri());
        for (String[] theirs :
                List.of(new String[] {"SET", KEY, "theirs"}, new String[] {"HSET", KEY, "thread", "1"})) {
            server.command(theirs);
            assertThat(lock.tryAcquire()).isEmpty();
            assertThat(lock.tryAcquire(Duration.ofMillis(20))).isEmpty();
            CompletableFuture<Lease> waiter = lock.acquireAsync().toCompletableFuture();
            assertThat(server.command("DEL", KEY)).isEqualTo("1");
            waiter.join().close();
        }
    }

    @Test
    void aHolderThatLostTheKeyNeitherDeletesNorExtendsItsSuccessors() throws InterruptedException {
        PlainLock lock = lock(server.uri());
        Lease released = lock.acquire();
        server.command("SET", KEY, "theirs", "EX", "1000");
        assertThat(released.release()).isEqualTo(ReleaseOutcome.LOST);
        assertThat(server.command("DEL", KEY)).isEqualTo("1");

        Lease renewed = lock.acquire();
        server.command("DEL", KEY);
        server.command("HSET", KEY, "thread", "1");
        assertThat(renewed.renewAsync().toCompletableFuture()).failsWithin(Duration.ofSeconds(50));
        assertThat(renewed.whenLost().toCompletableFuture().join()).isEqualTo(LossCause.REFUSED);
        assertThat(server.command("TTL", KEY)).isEqualTo("-1");
    }

    @Test
    void aCallerWhoseReplyIsLostGetsItsLockAndDoesNotWaitForItself() throws InterruptedException {
        FaultProxy proxy = closing(new FaultProxy(server));
        PlainLock lock = lock(proxy.uri());
        lock.acquire().close();
        proxy.holdReplies();
        CompletableFuture<Lease> caller = lock.acquireAsync().toCompletableFuture();
        await().until(() -> server.command("EXISTS", KEY).equals("1"));
        proxy.cut(Cut.RST);
        proxy.pass();
        assertThat(caller.join().release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    /** As after a timeout. A reconnect would change the owner id, and release the old one first. */
    @Test
    void aCallerWhoseReplyIsLostWithoutAReconnectGetsItsLock() {
        AtomicBoolean losesNext = new AtomicBoolean();
        RedisTransport real = closing(ClientLibrary.chosen().connect(server.uri()));
        InvocationHandler lossy = (self, method, args) -> {
            Object result = method.invoke(real, args);
            if (!(result instanceof CompletionStage<?> reply)
                    || !Arrays.toString(args).contains("NX")
                    || !losesNext.getAndSet(false)) return result;
            return reply.thenCompose(lost -> CompletableFuture.failedFuture(new OutcomeUnknownException("lost", null)));
        };
        Locks locks = client((RedisTransport)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RedisTransport.class}, lossy));
        losesNext.set(true);
        assertThat(locks.plainLock(KEY).withOptions(HOUR).tryAcquire().map(Lease::release))
                .contains(ReleaseOutcome.RELEASED);
        assertThat(losesNext).isFalse();
    }

    /** A renewal has no command timeout, so the caller would hang with the server. */
    @Test
    void aCallerWhoseReplyIsLostWaitsForNoRenewal() throws InterruptedException {
        FaultProxy proxy = closing(new FaultProxy(server));
        List<Script> sent = new CopyOnWriteArrayList<>();
        RedisTransport real = closing(ClientLibrary.chosen().connect(proxy.uri()));
        PlainLock lock = client((RedisTransport) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {RedisTransport.class}, (self, method, args) -> {
                            if (args != null && args[0] instanceof Script script) sent.add(script);
                            return method.invoke(real, args);
                        }))
                .plainLock(KEY)
                .withOptions(HOUR);
        lock.acquire().close();
        proxy.refuse();
        proxy.cut(Cut.RST);
        sent.clear();
        CompletableFuture<Lease> caller = lock.acquireAsync().toCompletableFuture();
        await().until(() -> sent.size() > 1);
        assertThat(sent).noneMatch(Script::isRenewal);
        proxy.pass();
        assertThat(caller.join().release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void aSetWhoseCallerGaveUpIsUndone() throws InterruptedException {
        FaultProxy proxy = closing(new FaultProxy(server));
        PlainLock lock = lock(proxy.uri());
        lock.acquire().close();
        Monitor monitor = closing(new Monitor(server));
        proxy.holdReplies();
        CompletableFuture<Lease> caller = lock.acquireAsync().toCompletableFuture();
        await().until(() -> server.command("EXISTS", KEY).equals("1"));
        proxy.refuse();
        proxy.cut(Cut.RST);
        assertThat(caller.cancel(false)).isTrue();
        proxy.pass();
        await().atMost(Duration.ofSeconds(50))
                .until(() -> server.command("EXISTS", KEY).equals("0"));
        assertThat(onKey(monitor, KEY)).contains("lua DEL " + KEY);
    }

    @Test
    void aReconnectShowsAtOnceThatTheKeyIsGone() throws InterruptedException {
        FaultProxy proxy = closing(new FaultProxy(server));
        Lease lease = lock(proxy.uri()).acquire();
        server.command("DEL", KEY);
        proxy.cut(Cut.RST);
        assertThat(lease.whenLost().toCompletableFuture().join()).isEqualTo(LossCause.REFUSED);
    }

    @Test
    void aGrantThatNoReplicaConfirmsIsUndone() {
        PlainLock lock =
                lock(server.uri()).withOptions(HOUR.withDurability(Durability.replicas(1, Duration.ofMillis(10))));
        assertThatThrownBy(lock::tryAcquire).isInstanceOf(DurabilityException.class);
        await().until(() -> server.command("EXISTS", KEY).equals("0"));
    }

    @Test
    void theDocumentedPermissionsSuffice() throws InterruptedException {
        SecurityPage.allow(server, "plain", "secret", List.of(FeatureTour.LOCKS));
        PlainLock lock = lock(server.uri("plain", "secret"));
        assertThatThrownBy(lock::tryAcquire)
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("NOPERM");
        server.command("ACL", "SETUSER", "plain", "~lock:order:*");
        Lease lease = lock.acquire();
        lease.renew();
        assertThat(lock.isHeld()).isTrue();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(lock.isHeld()).isFalse();
        server.command("HSET", KEY, "owner", "another program");
        assertThat(lock.isHeld()).isTrue();
    }

    @Test
    void aLongWaitIsLoggedOnceWithTheTypeAndTtlOfTheKey() {
        server.command("HSET", KEY, "name", "a cache entry");
        server.command("SET", "expiring", "theirs", "EX", "1000");
        VirtualTime time = new VirtualTime();
        Locks locks = client(time);
        try (Logs logs = Logs.of(RedisPlainStore.class.getName())) {
            var waiters = List.of(
                    locks.plainLock(KEY).acquireAsync(),
                    locks.plainLock("expiring").acquireAsync());
            poll(locks, time, 9);
            assertThat(logs.messages()).isEmpty();
            poll(locks, time, 30);
            assertThat(waiters).noneMatch(waiter -> waiter.toCompletableFuture().isDone());
            assertThat(logs.messages()).hasSize(2).anyMatch(line -> line.contains("type string and a TTL of 16 min"));
            assertThat(logs.warnings()).singleElement().asString().contains(KEY, "type hash and no TTL");
        }
    }

    /** Otherwise a backlog of callers logs a line at each turn. */
    @Test
    void aWaitBehindOwnHoldersDoesNotCountAsALongWaitForTheKey() throws InterruptedException {
        VirtualTime time = new VirtualTime();
        Locks locks = client(time);
        PlainLock lock = locks.plainLock(KEY).withOptions(HOUR);
        try (Logs logs = Logs.of(RedisPlainStore.class.getName())) {
            Lease first = lock.acquire();
            var second = lock.acquireAsync().toCompletableFuture();
            poll(locks, time, 20);
            first.close();
            assertThat(server.command("SET", KEY, "theirs", "NX", "EX", "1000")).isEqualTo("OK");
            poll(locks, time, 5);
            assertThat(second).isNotDone();
            assertThat(logs.messages()).isEmpty();
        }
    }

    private Locks client(VirtualTime time) {
        return closing(Locks.builder(
                        RedisLeaseStore.over(closing(ClientLibrary.chosen().connect(server.uri()))))
                .time(time)
                .build());
    }

    /** After each second, a round trip lets the replies to the polls arrive. */
    private static void poll(Locks locks, VirtualTime time, int seconds) {
        for (int i = 0; i < seconds; i++) {
            time.advance(Duration.ofSeconds(1));
            assertThat(locks.plainLock(KEY).isHeld()).isTrue();
        }
    }

    @Test
    @Tag("topology")
    void itWorksOnAClusterAndBehindSentinels() throws InterruptedException {
        for (String uri : List.of(
                closing(ClusterServers.start(3, 0)).uri(),
                closing(SentinelServers.start()).uri())) {
            Locks one = client(closing(LettuceTransport.connect(uri)));
            Locks other = client(closing(JedisTransport.connect(uri)));
            for (int i = 0; i < 10; i++) {
                Lease first = one.plainLock("lock:" + i).acquire();
                assertThat(other.plainLock("lock:" + i).tryAcquire()).isEmpty();
                CompletableFuture<Lease> next =
                        other.plainLock("lock:" + i).acquireAsync().toCompletableFuture();
                first.renew();
                assertThat(first.release()).isEqualTo(ReleaseOutcome.RELEASED);
                assertThat(next.join().release()).isEqualTo(ReleaseOutcome.RELEASED);
            }
        }
    }
}
