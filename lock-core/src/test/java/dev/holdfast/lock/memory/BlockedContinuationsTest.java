package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.BoundedExecutor;
import dev.holdfast.lock.serial.SerialExecutor;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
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

    /** The reply is held back until the continuation is attached, so that it does not run on this thread. */
    private boolean isBounded(Supplier<CompletionStage<?>> call) {
        store.fault(Fault.HELD_REQUEST);
        CompletableFuture<Boolean> bounded = new CompletableFuture<>();
        call.get().whenComplete((result, failure) -> {
            bounded.complete(StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().equals(BoundedExecutor.class.getName()))));
        });
        store.fault(Fault.NONE);
        store.letGo();
        return bounded.join();
    }

    @Test
    void grantsReleasesAndSerialResultsNeverWaitForAThread() throws InterruptedException {
        assertThat(isBounded(locks.lock("lock")::acquireAsync)).isFalse();
        assertThat(isBounded(locks.semaphore("permit", 2)::tryAcquireAsync)).isFalse();
        assertThat(isBounded(locks.all("a", "b")::acquireAsync)).isFalse();
        assertThat(isBounded(locks.lock("released").acquire()::releaseAsync)).isFalse();
        LockLease read = locks.readWriteLock("table").readLock().acquire();
        assertThat(isBounded(() -> locks.readWriteLock("table").tryUpgradeAsync(read)))
                .isFalse();
        try (SerialExecutor serial = SerialExecutor.on(locks)) {
            assertThat(isBounded(() -> serial.submit("customer", lease -> 1))).isFalse();
        }
    }

    @Test
    void emptyResultsAndFailuresShareTheBoundedThreads() throws InterruptedException {
        var permit = locks.semaphore("permit", 1).acquire();
        assertThat(isBounded(locks.semaphore("permit", 1)::tryAcquireAsync)).isTrue();
        assertThat(isBounded(locks.semaphore("permit", 2)::tryAcquireAsync))
                .as("another size")
                .isTrue();
        permit.release();
    }
}
