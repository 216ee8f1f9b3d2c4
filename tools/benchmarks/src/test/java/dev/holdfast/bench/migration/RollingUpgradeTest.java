package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.PlainLock;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.spring.adapter.HoldfastLockProvider;
import dev.holdfast.spring.adapter.HoldfastLockRegistry;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** Old and new instances side by side, and across a restart, as {@code docs/reference/migration.md} describes. */
@Timeout(120)
@SuppressWarnings("try") // some leases are only held
@Tag("long")
final class RollingUpgradeTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final int ROUNDS = 5;

    private static LocalRedis server;
    private static LettuceConnectionFactory connections;
    private static RedissonClient redisson;
    private static Holdfast holdfast;

    @BeforeAll
    static void start() {
        server = LocalRedis.start();
        connections = new LettuceConnectionFactory(
                LettuceConnectionFactory.createRedisConfiguration(RedisURI.create(server.uri())));
        connections.afterPropertiesSet();
        connections.start();
        Config config = new Config();
        config.useSingleServer().setAddress(server.uri()).setConnectionMinimumIdleSize(1);
        redisson = Redisson.create(config);
        holdfast = Holdfast.connect(server.uri());
    }

    @AfterAll
    static void stop() {
        holdfast.close();
        redisson.shutdown();
        connections.destroy();
        server.close();
    }

    private static Optional<SimpleLock> job(LockProvider provider, String name, Duration atLeast) {
        return provider.lock(new LockConfiguration(Instant.now(), name, HOUR, atLeast));
    }

    private static Optional<Runnable> tryJob(LockProvider provider, String name) {
        return job(provider, name, Duration.ZERO).map(lock -> lock::unlock);
    }

    private static Optional<Runnable> tryLock(Lock lock) {
        return lock.tryLock() ? Optional.of(lock::unlock) : Optional.empty();
    }

    /** Each side tries a lock, and returns its release if it got it. */
    private static void excludeEachOther(Supplier<Optional<Runnable>> old, Supplier<Optional<Runnable>> moved) {
        Runnable release = old.get().orElseThrow();
        assertThat(moved.get()).isEmpty();
        release.run();
        release = moved.get().orElseThrow();
        assertThat(old.get()).isEmpty();
        release.run();
        old.get().orElseThrow().run();
    }

    private static void areBothServed(Supplier<Optional<Runnable>> theirs, PlainLock lock) {
        excludeEachOther(theirs, () -> lock.tryAcquire().map(lease -> lease::close));
        Contenders ours = new Contenders(server, lock);
        try (ours) {
            await().atMost(Duration.ofMinutes(1)).until(() -> ours.holds() >= ROUNDS);
            for (int round = 0; round < ROUNDS; round++) {
                Runnable release = await().pollInSameThread()
                        .pollInterval(Duration.ofMillis(10))
                        .atMost(Duration.ofMinutes(1))
                        .until(theirs::get, Optional::isPresent)
                        .orElseThrow();
                Contenders.addSlowly(server, lock.key());
                release.run();
            }
        }
        assertThat(holdfast.plainCounter(lock.key() + ":sum").get()).isEqualTo(ours.holds() + ROUNDS);
    }

    @Test
    void shedLockContendsWithThePlainLock() {
        LockProvider theirs = new RedisLockProvider(connections);
        areBothServed(() -> tryJob(theirs, "busy"), holdfast.plainLock("job-lock:default:busy"));
    }

    @Test
    void springsRegistryContendsWithThePlainLock() {
        Lock theirs = new RedisLockRegistry(connections, "shop").obtain("busy");
        areBothServed(() -> tryLock(theirs), holdfast.plainLock("shop:busy"));
    }

    @Test
    void theProviderExcludesShedLockWithinItsEnvironmentOnly() {
        LockProvider shop = new HoldfastLockProvider(holdfast, "shop");
        excludeEachOther(
                () -> tryJob(new RedisLockProvider(connections, "shop"), "report"), () -> tryJob(shop, "report"));
        excludeEachOther(
                () -> tryJob(new RedisLockProvider(connections, "shop", "jobs"), "report"),
                () -> tryJob(new HoldfastLockProvider(holdfast, "shop", "jobs"), "report"));
        Runnable release = tryJob(shop, "report").orElseThrow();
        assertThat(tryJob(new HoldfastLockProvider(holdfast, "billing"), "report"))
                .hasValueSatisfying(Runnable::run);
        release.run();
    }

    @Test
    void lockAtLeastForOutlivesTheInstanceAndBindsShedLock() {
        try (Holdfast instance = Holdfast.connect(server.uri())) {
            SimpleLock first = job(new HoldfastLockProvider(instance, "shop"), "daily", Duration.ZERO)
                    .orElseThrow();
            first.extend(HOUR, HOUR).orElseThrow().unlock();
        }
        assertThat(Long.parseLong(server.command("TTL", "job-lock:shop:daily"))).isGreaterThan(3000);
        assertThat(tryJob(new RedisLockProvider(connections, "shop"), "daily")).isEmpty();
        assertThat(tryJob(new HoldfastLockProvider(holdfast, "shop"), "daily")).isEmpty();
    }

    @Test
    void theRegistryOnPlainKeysExcludesSpringsRegistry() {
        Lock theirs = new RedisLockRegistry(connections, "shop").obtain("{stock} 42");
        HoldfastLockRegistry ours = HoldfastLockRegistry.onPlainKeys(holdfast, "shop");
        excludeEachOther(() -> tryLock(theirs), () -> tryLock(ours.obtain("{stock} 42")));
        assertThatThrownBy(() -> ours.obtain("x".repeat(600)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("512 bytes");
    }

    private static void holdBoth(Holdfast holdfast, Runnable work) {
        Lock old = redisson.getLock("stock");
        Lock replacement = holdfast.lock("stock").asJavaLock(); // reentrant, like the old lock
        old.lock();
        try {
            replacement.lock();
            try {
                work.run();
            } finally {
                replacement.unlock();
            }
        } finally {
            old.unlock();
        }
    }

    @Test
    void whoHoldsBothLocksExcludesOldAndNewInstances() {
        Supplier<Boolean> oldInstance = () -> CompletableFuture.supplyAsync(() -> tryLock(redisson.getLock("stock"))
                        .map(release -> {
                            release.run();
                            return true;
                        })
                        .isPresent())
                .join();
        try (Holdfast newInstance = Holdfast.connect(server.uri())) {
            holdBoth(holdfast, () -> {
                assertThat(oldInstance.get()).isFalse();
                assertThat(newInstance.lock("stock").tryAcquire()).isEmpty();
            });
            assertThat(oldInstance.get()).isTrue();
            assertThat(newInstance.lock("stock").tryAcquire()).hasValueSatisfying(Lease::close);
        }
    }

    @Test
    void whoCannotGetTheNewLockDoesNoWorkAndReleasesTheOldOne() {
        AtomicInteger runs = new AtomicInteger();
        try (LocalRedis down = LocalRedis.start();
                Holdfast cutOff = Holdfast.builder(down.uri())
                        .patience(Duration.ofMillis(50))
                        .connect()) {
            down.kill();
            await().until(() -> !cutOff.connectionStatus().connected());
            assertThatThrownBy(() -> holdBoth(cutOff, runs::incrementAndGet))
                    .isInstanceOf(BackendUnavailableException.class);
        }
        assertThat(runs).hasValue(0);
        assertThat(redisson.getLock("stock").isLocked()).isFalse();
    }

    @Test
    void whatRedissonTookForGoodStaysTakenWithItsCounterpart() throws InterruptedException {
        int sold = 0;
        try (FromRedisson second = new FromRedisson(server.uri())) {
            try (FromRedisson first = new FromRedisson(server.uri())) {
                first.a3Once();
                second.a3Once();
                assertThat(List.of(first.done, second.done)).containsExactly(2, 0);
                for (FromRedisson each : List.of(first, second, first)) each.b2Stock();
                sold += first.done - 2;
            }
            try (FromRedisson restarted = new FromRedisson(server.uri())) {
                restarted.a3Once();
                assertThat(restarted.done).isZero();
                for (FromRedisson each : List.of(restarted, second, restarted, second)) each.b2Stock();
                sold += restarted.done + second.done;
                for (FromRedisson each : List.of(restarted, second)) each.a3WaitAndLeaseTime();
            }
        }
        assertThat(sold).as("5 by each library").isEqualTo(10);
        assertThat(server.command("EXISTS", "stock", "holdfast:{stock}:lock")).isEqualTo("0");
        assertThat(holdfast.counter("seats").get()).isZero();
    }

    @Test
    void incrRedissonAndHoldfastGiveEachNumberOnce() {
        List<Long> numbers = new ArrayList<>();
        int sent = 0;
        try (FromCommands second = new FromCommands(server.uri())) {
            for (int start = 0; start < 2; start++) {
                try (FromCommands first = new FromCommands(server.uri())) {
                    for (FromCommands each : List.of(first, second)) {
                        each.a2Once();
                        each.b1Counter();
                        numbers.add(redisson.getAtomicLong("orders").incrementAndGet());
                    }
                    numbers.addAll(first.numbers);
                    sent += first.sent;
                }
            }
            numbers.addAll(second.numbers);
            assertThat(sent + second.sent).isOne();
        }
        assertThat(numbers)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 12).boxed().toList());
    }
}
