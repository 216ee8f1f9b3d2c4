package dev.holdfast.spring.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.spi.Kind;
import java.util.ConcurrentModificationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** What a thread's entries count for after it has lost the lock to another holder. */
@SuppressWarnings("LockNotBeforeTry") // the client is closed after each test
class FormerLeaderTest {

    private static final String NAME = "shop:leader";

    private final Holdfast holdfast = Holdfast.inMemory();
    private final HoldfastLockRegistry registry = new HoldfastLockRegistry(holdfast, "shop");

    @AfterEach
    void close() {
        holdfast.close();
    }

    /** Makes the holder lose the lock, and takes it. */
    private Lease takeOver() throws InterruptedException {
        holdfast.inspector().forceRelease(new Subject(Kind.LOCK, NAME), "test");
        return holdfast.lock(NAME).acquire();
    }

    private boolean isFree() {
        return holdfast.inspector().holders(Kind.LOCK, NAME).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 0})
    void aLeaderThatLostItsLockOnceReleasesItAfterItsNextTerm(long heartbeatMillis) throws InterruptedException {
        Semaphore revoked = new Semaphore(0);
        Semaphore proceed = new Semaphore(0);
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry, new DefaultCandidate("first", "leader") {
                    // Pauses the initiator, which would otherwise take the freed lock before the test does.
                    @Override
                    public void onGranted(Context context) {
                        proceed.acquireUninterruptibly();
                    }

                    @Override
                    public void onRevoked(Context context) {
                        revoked.release();
                    }
                });
        initiator.setHeartBeatMillis(heartbeatMillis);
        initiator.setBusyWaitMillis(10);
        initiator.start();
        try {
            await().until(proceed::hasQueuedThreads);
            Lease other = takeOver();
            proceed.release();
            await().until(revoked::tryAcquire);
            other.release();
            await().until(proceed::hasQueuedThreads);
        } finally {
            proceed.release();
            initiator.stop();
        }
        await().until(revoked::tryAcquire);
        await().until(this::isFree);
    }

    @Test
    void anotherCallerKeepsItsEntryAfterAFailedReentry() throws InterruptedException {
        Lock lock = registry.obtain("leader");
        lock.lock();
        Lease other = takeOver();
        assertThat(lock.tryLock(1, TimeUnit.MILLISECONDS)).isFalse();
        other.release();

        lock.lock();
        lock.unlock();
        assertThat(isFree()).isFalse();
        lock.unlock();
        assertThat(isFree()).isTrue();
    }

    @Test
    void anotherCallerStillLearnsOfTheLossAtItsUnlock() throws InterruptedException {
        Lock lock = registry.obtain("leader");
        lock.lock();
        Lease other = takeOver();
        assertThat(lock.tryLock(1, TimeUnit.MILLISECONDS)).isFalse();
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThat(other.isHeld()).isTrue();
    }
}
