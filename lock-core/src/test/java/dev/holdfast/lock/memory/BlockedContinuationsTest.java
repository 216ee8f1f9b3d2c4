package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.BoundedExecutor;
import dev.holdfast.lock.internal.CallbackPool;
import dev.holdfast.lock.internal.ElectionLock;
import dev.holdfast.lock.serial.SerialExecutor;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Phaser;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which results share the bounded threads, and so can wait behind continuations that block. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockedContinuationsTest {

    private final FaultyStore store = new FaultyStore(new InMemoryLeaseStore());
    private final Locks locks = Locks.builder(store).build();

    @AfterEach
    void close() {
        locks.close();
    }

    private enum Queue {
        NONE,
        GRANTS,
        OTHER_RESULTS
    }

    /** The reply is held back until the continuation is attached, so that it does not run on this thread. */
    private Queue queueOf(Supplier<CompletionStage<?>> call) {
        store.fault(Fault.HELD_REQUEST);
        CompletionStage<Queue> queue = call.get().handle((result, failure) -> {
            Object value = result instanceof Optional<?> optional ? optional.orElse(null) : result;
            if (value instanceof Lease lease) lease.close();
            if (isCalledBy(CallbackPool.class)) return Queue.GRANTS;
            return isCalledBy(BoundedExecutor.class) ? Queue.OTHER_RESULTS : Queue.NONE;
        });
        store.fault(Fault.NONE);
        store.letGo();
        return queue.toCompletableFuture().join();
    }

    private static boolean isCalledBy(Class<?> type) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(type.getName())));
    }

    @Test
    void grantsHaveAQueueOfTheirOwn() throws InterruptedException {
        assertThat(queueOf(locks.lock("lock")::acquireAsync)).isEqualTo(Queue.GRANTS);
        assertThat(queueOf(locks.semaphore("permit", 2)::tryAcquireAsync)).isEqualTo(Queue.GRANTS);
        assertThat(queueOf(locks.all("a", "b")::acquireAsync)).isEqualTo(Queue.GRANTS);
        LockLease read = locks.readWriteLock("table").readLock().acquire();
        assertThat(queueOf(() -> locks.readWriteLock("table").tryUpgradeAsync(read)))
                .isEqualTo(Queue.GRANTS);
    }

    @Test
    void electionsReleasesAndSerialResultsDoNotShareTheBoundedThreads() throws InterruptedException {
        assertThat(queueOf(((ElectionLock.Fenced) locks.lock("leader"))::campaignAsync))
                .isEqualTo(Queue.GRANTS);
        assertThat(queueOf(locks.lock("released").acquire()::releaseAsync)).isEqualTo(Queue.GRANTS);
        try (SerialExecutor serial = SerialExecutor.on(locks)) {
            assertThat(queueOf(() -> serial.submit("customer", lease -> 1))).isNotEqualTo(Queue.OTHER_RESULTS);
        }
    }

    @Test
    void anApplicationsExecutorGetsItsGrantsDirectly() {
        try (Locks own =
                Locks.builder(store).callbacks(task -> new Thread(task).start()).build()) {
            assertThat(queueOf(own.lock("lock")::acquireAsync)).isEqualTo(Queue.NONE);
        }
    }

    @Test
    void hundredsOfContinuationsCanWaitForEachOther() {
        Phaser allStarted = new Phaser(260);
        store.fault(Fault.HELD_REQUEST);
        var outcomes = IntStream.range(0, 260)
                .mapToObj(order -> locks.lock("order:" + order)
                        .acquireAsync()
                        .thenApply(lease -> {
                            allStarted.arriveAndAwaitAdvance();
                            return lease.release();
                        })
                        .toCompletableFuture())
                .toList();
        store.fault(Fault.NONE);
        store.letGo();
        assertThat(outcomes).map(CompletableFuture::join).containsOnly(ReleaseOutcome.RELEASED);
    }

    @Test
    void emptyResultsAndFailuresShareTheBoundedThreads() throws InterruptedException {
        var permit = locks.semaphore("permit", 1).acquire();
        assertThat(queueOf(locks.semaphore("permit", 1)::tryAcquireAsync)).isEqualTo(Queue.OTHER_RESULTS);
        assertThat(queueOf(locks.semaphore("permit", 2)::tryAcquireAsync))
                .as("another size")
                .isEqualTo(Queue.OTHER_RESULTS);
        permit.release();
    }
}
