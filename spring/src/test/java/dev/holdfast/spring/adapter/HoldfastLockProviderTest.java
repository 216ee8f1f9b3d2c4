package dev.holdfast.spring.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What ShedLock asks of each provider, on a real server. Its own tests for providers are not published. */
@Tag("long")
class HoldfastLockProviderTest {

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String KEY = "holdfast:{job}:lock";

    private final RedisServer server = RedisServer.shared();
    private final Holdfast holdfast = Holdfast.connect(server.uri());
    private final LockProvider provider = new HoldfastLockProvider(holdfast);

    @AfterEach
    void close() {
        holdfast.close();
    }

    private Optional<SimpleLock> lock(String name, Duration atMost, Duration atLeast) {
        return provider.lock(new LockConfiguration(ClockProvider.now(), name, atMost, atLeast));
    }

    private Optional<SimpleLock> lock(String name) {
        return lock(name, LONG, Duration.ZERO);
    }

    /** Asked by another client, as another node would. */
    private boolean isLocked(String name) {
        try (Holdfast other = Holdfast.connect(server.uri())) {
            return other.lock(name).tryAcquire().isEmpty();
        }
    }

    private Duration ttl(String key) {
        return Duration.ofMillis(Long.parseLong(server.command("PTTL", key)));
    }

    @Test
    void aLockExcludesOthersUntilItIsUnlocked() {
        for (int i = 0; i < 10; i++) {
            SimpleLock held = lock("job").orElseThrow();
            assertThat(lock("job")).isEmpty();
            assertThat(lock("other")).hasValueSatisfying(SimpleLock::unlock);
            held.unlock();
        }
        assertThat(isLocked("job")).isFalse();
    }

    @Test
    void aLockEndsAfterLockAtMostForThoughItsHolderLives() {
        assertThat(lock("job", Duration.ofMillis(50), Duration.ZERO)).isPresent();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> lock("job").isPresent());
    }

    @Test
    void aLockStaysForLockAtLeastForThoughItIsUnlocked() {
        long start = System.nanoTime();
        lock("job", LONG, Duration.ofMillis(300)).orElseThrow().unlock();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> lock("job").isPresent());
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(300));
    }

    @Test
    void anExtendedLockOutlivesItsFirstEnd() {
        SimpleLock first = lock("job", Duration.ofSeconds(30), Duration.ZERO).orElseThrow();
        SimpleLock extended = first.extend(LONG, Duration.ZERO).orElseThrow();
        assertThat(ttl(KEY)).isBetween(LONG.minusMinutes(1), LONG);
        assertThatThrownBy(first::unlock).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> first.extend(LONG, Duration.ZERO)).isInstanceOf(IllegalStateException.class);
        extended.unlock();
        assertThat(isLocked("job")).isFalse();
    }

    @Test
    void anExtensionCanShortenTheLock() {
        SimpleLock first = lock("job").orElseThrow();
        assertThat(first.extend(Duration.ofMillis(50), Duration.ZERO)).isPresent();
        Awaitility.await().until(() -> !isLocked("job"));
    }

    @Test
    void anExtensionKeepsItsOwnShortestTime() {
        SimpleLock first = lock("job").orElseThrow();
        first.extend(LONG, Duration.ofMinutes(2)).orElseThrow().unlock();
        assertThat(ttl(KEY)).isBetween(Duration.ofMinutes(1), Duration.ofMinutes(2));
    }

    @Test
    void anExtensionReplacesTheShortestTime() {
        SimpleLock first = lock("job", LONG, LONG).orElseThrow();
        first.extend(LONG, Duration.ZERO).orElseThrow().unlock();
        assertThat(isLocked("job")).isFalse();
    }

    @Test
    void theShortestTimeOutlivesTheNodeThatSetIt() {
        try (Holdfast node = Holdfast.connect(server.uri())) {
            SimpleLock first = new HoldfastLockProvider(node)
                    .lock(new LockConfiguration(ClockProvider.now(), "job", LONG, Duration.ZERO))
                    .orElseThrow();
            first.extend(LONG, LONG).orElseThrow().unlock();
        }
        assertThat(isLocked("job")).isTrue();
    }

    @Test
    void aLockThatEndedCannotBeExtended() {
        SimpleLock brief = lock("job", Duration.ofMillis(1), Duration.ZERO).orElseThrow();
        Awaitility.await().until(() -> !isLocked("job"));
        assertThat(brief.extend(LONG, Duration.ZERO)).isEmpty();
        assertThat(isLocked("job")).isFalse();
        SimpleLock unlocked = lock("job").orElseThrow();
        unlocked.unlock();
        assertThatThrownBy(() -> unlocked.extend(LONG, Duration.ZERO)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void tasksOfManyThreadsNeverOverlap() throws InterruptedException {
        DefaultLockingTaskExecutor tasks = new DefaultLockingTaskExecutor(provider);
        AtomicInteger running = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(8);
        for (int i = 0; i < 400; i++)
            threads.execute(() -> tasks.executeWithLock(
                    (Runnable) () -> {
                        if (running.incrementAndGet() > 1) overlaps.incrementAndGet();
                        runs.incrementAndGet();
                        running.decrementAndGet();
                    },
                    new LockConfiguration(ClockProvider.now(), "job", LONG, Duration.ZERO)));
        threads.shutdown();
        assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(overlaps).hasValue(0);
        assertThat(runs).hasPositiveValue();
    }

    @Test
    void theTtlIsLockAtMostForSoThatTheLockSurvivesAnOutage() {
        LockConfiguration job = new LockConfiguration(ClockProvider.now(), "job", Duration.ofHours(4), Duration.ZERO);
        assertThat(provider.lock(job)).isPresent();
        assertThat(new HoldfastLockProvider(holdfast, "shop").lock(job)).isPresent();
        assertThat(ttl(KEY)).isBetween(Duration.ofMinutes(239), Duration.ofHours(4));
        assertThat(ttl("job-lock:shop:job")).isBetween(Duration.ofMinutes(239), Duration.ofHours(4));
    }

    @Test
    void aTtlMayBeLongerThanTheLongestLease() {
        SimpleLock held = lock("job", Duration.ofDays(7), Duration.ZERO).orElseThrow();
        assertThat(ttl(KEY)).isBetween(Duration.ofDays(6), Duration.ofDays(7));
        assertThat(isLocked("job")).isTrue();
        assertThat(ttl(KEY)).isBetween(Duration.ofDays(6), Duration.ofDays(7));
        held.unlock();
        assertThat(isLocked("job")).isFalse();
    }

    @Test
    void aShortenedLockCanBeExtendedAndUnlocked() {
        SimpleLock shortened = lock("job")
                .orElseThrow()
                .extend(Duration.ofMinutes(1), Duration.ZERO)
                .orElseThrow();
        assertThat(ttl(KEY)).isLessThanOrEqualTo(Duration.ofMinutes(1));
        SimpleLock extended = shortened.extend(LONG, Duration.ZERO).orElseThrow();
        assertThat(ttl(KEY)).isGreaterThan(Duration.ofMinutes(1));
        extended.unlock();
        assertThat(isLocked("job")).isFalse();
    }

    @Test
    void anExtensionRestartsTheTtl() {
        SimpleLock first = lock("job").orElseThrow();
        server.command("EXPIRE", KEY, "60");
        assertThat(first.extend(LONG, Duration.ZERO)).isPresent();
        assertThat(ttl(KEY)).isBetween(LONG.minusMinutes(1), LONG);
    }
}
