package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.SemaphoreSizeException;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.rig.LocalRedis;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RLock;
import org.redisson.api.RReadWriteLock;
import org.redisson.api.RSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** What {@code docs/reference/migration.md} says is different from Redisson is, on both sides. */
@Timeout(60)
@Tag("long")
final class MigrationDifferencesTest {

    private static LocalRedis server;
    private static RedissonClient redisson;
    private static Holdfast holdfast;

    @BeforeAll
    static void start() throws IOException {
        server = LocalRedis.start();
        Config config = new Config();
        config.useSingleServer().setAddress(server.uri()).setConnectionMinimumIdleSize(1);
        redisson = Redisson.create(config);
        holdfast = Holdfast.connect(server.uri());
    }

    @AfterAll
    static void stop() {
        holdfast.close();
        redisson.shutdown();
        server.close();
    }

    @Test
    void aReaderMayBecomeTheWriter() {
        RReadWriteLock theirs = redisson.getReadWriteLock("prices");
        theirs.readLock().lock();
        assertThat(theirs.writeLock().tryLock()).isFalse();
        theirs.readLock().unlock();
        ReadWriteLock ours = holdfast.readWriteLock("prices").asJavaLock();
        ours.readLock().lock();
        assertThat(ours.writeLock().tryLock()).isTrue();
        ours.writeLock().unlock();
        ours.readLock().unlock();
    }

    @Test
    void unlockSaysThatTheLockWasLost() {
        RLock theirs = redisson.getLock("lost");
        theirs.lock();
        theirs.forceUnlock();
        assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(theirs::unlock);
        Lock ours = holdfast.lock("lost").asJavaLock();
        ours.lock();
        assertThat(holdfast.inspector().forceRelease(Kind.LOCK, "lost", "test")).isTrue();
        assertThatExceptionOfType(LeaseLostException.class).isThrownBy(ours::unlock);
    }

    @Test
    void aSecondAcquireDoesNotReenter() throws InterruptedException {
        DistributedLock ours = holdfast.lock("again");
        try (LockLease lease = ours.acquire()) {
            assertThat(lease.isHeld()).isTrue();
            assertThat(ours.tryAcquire(Duration.ofMillis(50))).isEmpty();
        }
    }

    @Test
    void aForcedReleaseEndsBothSidesOfAReadWriteLock() throws InterruptedException {
        try (LockLease reader = holdfast.readWriteLock("forced").readLock().acquire()) {
            assertThat(holdfast.inspector().forceRelease(Kind.WRITE, "forced", "test"))
                    .isTrue();
            reader.whenLost().toCompletableFuture().join();
        }
    }

    @Test
    void anotherSizeOfASemaphoreIsAnError() throws InterruptedException {
        RSemaphore theirs = redisson.getSemaphore("gateway");
        assertThat(theirs.trySetPermits(8)).isTrue();
        assertThat(theirs.trySetPermits(4)).isFalse();
        assertThat(theirs.availablePermits()).isEqualTo(8);
        try (PermitLease permit = holdfast.semaphore("gateway", 8).acquire()) {
            assertThat(permit.permits()).isOne();
            assertThatExceptionOfType(SemaphoreSizeException.class)
                    .isThrownBy(() -> holdfast.semaphore("gateway", 4).acquire());
        }
    }

    @Test
    void aLatchThatNobodyHasSetIsClosed() throws InterruptedException {
        assertThat(redisson.getCountDownLatch("ready").await(50, TimeUnit.MILLISECONDS))
                .isTrue();
        assertThat(holdfast.latch("ready", 1).await(Duration.ofMillis(50))).isFalse();
    }

    @Test
    void setKeepsAnExpiry() {
        RAtomicLong theirs = redisson.getAtomicLong("views");
        theirs.set(1);
        theirs.expire(Duration.ofHours(1));
        theirs.set(2);
        assertThat(theirs.remainTimeToLive()).isEqualTo(-1);
        AtomicCounter ours = holdfast.counter("views");
        ours.set(1);
        ours.expireAfter(Duration.ofHours(1));
        ours.set(2);
        assertThat(redisson.getAtomicLong("holdfast:{views}:count").remainTimeToLive())
                .isPositive();
    }
}
