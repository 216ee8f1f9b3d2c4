package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.testing.PoolWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Callers whose wait ends, or may end, without an answer: none leaves a request that is granted later. */
@Timeout(120)
class PoolWorkersTest {

    /** More than the limit of the common pool, including the threads that compensate for blocked ones. */
    private static final int JOBS = 400;

    private final InMemoryLeaseStore store = new InMemoryLeaseStore();
    private final Locks locks = Locks.on(store);

    @BeforeEach
    void needsTheCommonPool() {
        PoolWorker.assumeCommonPool();
    }

    @AfterEach
    void close() {
        locks.close();
        store.close();
    }

    @Test
    void moreCallersThanPoolThreadsAllGetTheLock() throws Exception {
        DistributedLock lock = locks.lock("a");
        allGetIt(lock.acquire(), lock::acquire);
    }

    @Test
    void moreCallersThanPoolThreadsAllGetAPermit() throws Exception {
        allGetIt(
                locks.semaphore("a", 1).acquire(), () -> locks.semaphore("a", 1).acquire());
    }

    private void allGetIt(Lease first, Callable<Lease> operation) throws Exception {
        AtomicInteger asked = new AtomicInteger();
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger worst = new AtomicInteger();
        List<CompletableFuture<Void>> jobs = new ArrayList<>();
        for (int i = 0; i < JOBS; i++)
            jobs.add(CompletableFuture.runAsync(() -> {
                asked.incrementAndGet();
                try (Lease lease = operation.call()) {
                    worst.accumulateAndGet(inside.incrementAndGet(), Math::max);
                    assertThat(lease.isHeld()).isTrue();
                    inside.decrementAndGet();
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            }));
        // Until the pool cannot start another thread.
        AtomicInteger before = new AtomicInteger();
        Awaitility.await()
                .pollInterval(100, TimeUnit.MILLISECONDS)
                .until(() -> asked.get() > 3 && before.getAndSet(asked.get()) == asked.get());
        first.close();
        CompletableFuture.allOf(jobs.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
        assertThat(worst).hasValue(1);
        assertThat(EngineAccess.names(locks)).isZero();
        assertThat(store.size()).isZero();
    }

    @Test
    void aCallerThatFailsWhileItWaitsWithdrawsItsRequest() throws Exception {
        DistributedLock lock = locks.lock("a");
        Lease first = lock.acquire();
        FutureTask<Lease> call = new FutureTask<>(lock::acquireUninterruptibly);
        new FailingWaiter(call).start();
        assertThatThrownBy(call::get).hasCauseInstanceOf(StackOverflowError.class);
        first.close();
        assertThat(EngineAccess.names(locks)).isZero();
        assertThat(store.size()).isZero();
    }

    /** A thread that gets an unexpected error where it would block. */
    private static final class FailingWaiter extends Thread implements Blocking.ScheduledThread {

        FailingWaiter(Runnable task) {
            super(task);
        }

        @Override
        public void awaitTurn(CompletableFuture<?> stage) {
            throw new StackOverflowError();
        }

        @Override
        public long random(long bound) {
            return 0;
        }
    }
}
