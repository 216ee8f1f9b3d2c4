package dev.holdfast.spring.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.Invariant;
import dev.holdfast.redis.testing.RedisServer;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DistributedLock;

/** The registry in place of Spring Integration's own. */
@SuppressWarnings("LockNotBeforeTry") // the clients are closed after each test
class HoldfastLockRegistryTest {

    private static final String KEY = "holdfast:{shop:stock}:lock";
    private static final Duration LONG = Duration.ofMinutes(10);

    private final RedisServer server = RedisServer.shared();
    private final AtomicInteger commands = new AtomicInteger();
    private final Holdfast one =
            Holdfast.builder(server.uri()).transport(Counting::new).connect();
    private final Holdfast two = Holdfast.connect(server.uri());
    private final HoldfastLockRegistry registry = new HoldfastLockRegistry(one, "shop");
    private final HoldfastLockRegistry other = new HoldfastLockRegistry(two, "shop");

    private final class Counting extends ForwardingTransport {

        Counting(RedisTransport transport) {
            super(transport);
        }

        @Override
        protected RedisTransport node(RedisTransport node) {
            return node;
        }

        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            // Not the heartbeats, which come at any time.
            if (keys.stream().anyMatch(key -> key.endsWith("}:lock"))) commands.incrementAndGet();
            return super.evalsha(script, keys, args);
        }
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    void aLockExcludesOtherProcessesAndNestedCallsCostNoRoundTrip() throws InterruptedException, TimeoutException {
        DistributedLock lock = registry.obtain("stock");
        lock.lock();
        assertThat(other.obtain("stock").tryLock()).isFalse();
        int before = commands.get();
        for (int i = 0; i < 100; i++)
            assertThat(registry.obtain("stock").tryLock()).isTrue();
        for (int i = 0; i < 100; i++) lock.unlock();
        assertThat(commands).hasValue(before);
        assertThat(other.obtain("stock").tryLock()).isFalse();
        lock.unlock();
        assertThat(other.<String, RuntimeException>executeLocked("stock", Duration.ofSeconds(5), () -> "done"))
                .isEqualTo("done");
    }

    @Test
    void unlockThrowsWhatTheOtherRegistryThrows() {
        DistributedLock lock = registry.obtain("stock");
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalStateException.class);
        lock.lock();
        one.inspector().forceRelease(Kind.LOCK, "shop:stock", "a test");
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
    }

    @Test
    void aThreadThatNeverUnlocksKeepsFewExpiredLeases() throws InterruptedException {
        List<WeakReference<Lease>> leases = new CopyOnWriteArrayList<>();
        LockListener listener = new LockListener() {
            @Override
            public void acquired(Subject subject, Lease lease, Duration waited, Arrival arrival) {
                leases.add(new WeakReference<>(lease));
            }
        };
        try (Holdfast client = Holdfast.builder(server.uri()).listener(listener).connect()) {
            HoldfastLockRegistry once = new HoldfastLockRegistry(client, "once");
            for (int i = 0; i < 600; i++)
                assertThat(once.obtain(i).tryLock(Duration.ZERO, Duration.ofNanos(1)))
                        .isTrue();
            Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> {
                System.gc();
                return leases.stream().filter(lease -> !lease.refersTo(null)).count() < 300;
            });
            assertThatThrownBy(once.obtain(0)::unlock).isInstanceOf(ConcurrentModificationException.class);
        }
    }

    @Test
    void aWaitMayHaveNoEnd() throws InterruptedException {
        for (TimeUnit unit : TimeUnit.values()) {
            assertThat(registry.obtain("stock").tryLock(Long.MAX_VALUE, unit)).isTrue();
            registry.obtain("stock").unlock();
        }
        DistributedLock lock = registry.obtain("stock");
        assertThat(lock.tryLock(Duration.ofSeconds(Long.MAX_VALUE), Duration.ofSeconds(Long.MAX_VALUE)))
                .isTrue();
        lock.unlock();
    }

    @Test
    void keysMayBeOfAnyLengthButNeedATextOfTheirOwn() {
        String path = "/data/" + "long/".repeat(300);
        for (String key : List.of(path, "two\nlines", "\ud800", "")) {
            DistributedLock lock = registry.obtain(key);
            lock.lock();
            assertThat(other.obtain(key).tryLock()).isFalse();
            assertThat(other.obtain(key + "other").tryLock()).isTrue();
            lock.unlock();
        }
        registry.obtain(42L).lock();
        assertThat(other.obtain("42").tryLock()).isFalse();
        assertThatThrownBy(() -> registry.obtain(new Object()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("differs from object to object");
    }

    private void assertTtl(String key, Duration expected) {
        assertThat(Long.parseLong(server.command("PTTL", key)))
                .isBetween(expected.minusSeconds(29).toMillis(), expected.toMillis());
    }

    @Test
    void theTtlIsTheOneThatWasNamedSoThatTheLockSurvivesAnOutage() {
        registry.obtain("stock").lock(LONG);
        assertTtl(KEY, LONG);
        HoldfastLockRegistry.onPlainKeys(one, "shop").obtain("named").lock(LONG);
        assertTtl("shop:named", LONG);
        HoldfastLockRegistry.onPlainKeys(one, "shop", LONG).obtain("configured").lock();
        assertTtl("shop:configured", LONG);
        HoldfastLockRegistry.onPlainKeys(one, "shop").obtain("default").lock();
        assertTtl("shop:default", Duration.ofSeconds(60));
        assertThatThrownBy(() -> HoldfastLockRegistry.onPlainKeys(one, "shop", Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aReentryOrARenewalRestartsTheTtl() {
        DistributedLock lock = registry.obtain("stock");
        lock.lock(LONG);
        for (Runnable restart : List.<Runnable>of(() -> lock.lock(LONG), () -> registry.renewLock("stock"))) {
            server.command("EXPIRE", KEY, "60");
            restart.run();
            assertTtl(KEY, LONG);
        }
    }

    @Test
    void aReentryDoesNotShortenTheTtl() {
        DistributedLock lock = registry.obtain("stock");
        lock.lock(LONG);
        lock.lock(Duration.ofNanos(1));
        lock.unlock();
        Invariant.holdsFor(
                Duration.ofMillis(200), "locked", () -> !other.obtain("stock").tryLock());
        assertTtl(KEY, LONG);
        lock.unlock();
        assertThat(other.obtain("stock").tryLock()).isTrue();
    }

    @Test
    void aTimeToLiveEndsTheLock() throws InterruptedException {
        DistributedLock lock = registry.obtain("stock");
        lock.lock(LONG);
        registry.renewLock("stock", Duration.ofMillis(50));
        assertThat(other.obtain("stock").tryLock(Duration.ofSeconds(10), Duration.ofSeconds(10)))
                .isTrue();
        assertThatThrownBy(() -> registry.renewLock("stock")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(() -> registry.renewLock("stock")).hasMessageContaining("does not hold");
    }

    @Test
    void theLeaderInitiatorElectsOneLeaderAndTheNextWhenItStops() {
        Elected first = new Elected();
        Elected second = new Elected();
        LockRegistryLeaderInitiator one = initiator(registry, first);
        one.start();
        Awaitility.await().until(() -> first.granted.isDone());
        LockRegistryLeaderInitiator two = initiator(other, second);
        two.start();
        int before = commands.get();
        Invariant.holdsFor(Duration.ofMillis(200), "one leader", () -> !second.granted.isDone());
        assertThat(commands.get() - before).isLessThan(5);
        one.stop();
        Awaitility.await().until(() -> second.granted.isDone());
        // The initiator unlocks before it tells its candidate.
        Awaitility.await().until(first.revoked::isDone);
        two.stop();
    }

    private static LockRegistryLeaderInitiator initiator(HoldfastLockRegistry registry, Candidate candidate) {
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry, candidate);
        initiator.setHeartBeatMillis(10);
        initiator.setBusyWaitMillis(10);
        return initiator;
    }

    private static final class Elected extends DefaultCandidate {

        private final CompletableFuture<String> granted = new CompletableFuture<>();
        private final CompletableFuture<String> revoked = new CompletableFuture<>();

        @Override
        public void onGranted(Context context) {
            granted.complete("granted");
        }

        @Override
        public void onRevoked(Context context) {
            revoked.complete("revoked");
        }
    }
}
