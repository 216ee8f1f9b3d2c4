package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.ElectionLock;
import dev.holdfast.lock.serial.SerialExecutor;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ordinary programs beside continuations that block. Times are those of the pool's virtual clock. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GrantPacingTest {

    private final ControlledPool pool = new ControlledPool();
    private final InMemoryLeaseStore store = new InMemoryLeaseStore();
    private final FaultyStore connection = new FaultyStore(store);
    private final Locks locks =
            Locks.builder(connection).callbacks(pool.executor).build();
    private final Semaphore started = new Semaphore(0);
    private final CompletableFuture<Boolean> finish = new CompletableFuture<>();
    private final List<CompletableFuture<ReleaseOutcome>> holders = new ArrayList<>();

    @AfterEach
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void everyHolderReleases() {
        pool.open.complete(true);
        finish.complete(true);
        assertThat(holders).map(CompletableFuture::join).containsOnly(ReleaseOutcome.RELEASED);
        locks.close();
    }

    /** Replies are held back until the continuations are attached, so that none runs on this thread. */
    private void hold(int count, IntFunction<CompletionStage<? extends Lease>> call) {
        connection.fault(Fault.HELD_REQUEST);
        for (int i = 0; i < count; i++)
            holders.add(call.apply(i)
                    .thenApply(lease -> {
                        started.release();
                        finish.join();
                        return lease.release();
                    })
                    .toCompletableFuture());
        connection.fault(Fault.NONE);
        connection.letGo();
    }

    private void holdLocks(String prefix, int count, LeaseOptions options) {
        hold(count, i -> locks.lock(prefix + i, options).acquireAsync());
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(pool.time.nanos() - nanos);
    }

    @Test
    void longHoldersDelayAFreeLockByOnePaceAtMost() throws InterruptedException {
        pool.clockRuns = true;
        holdLocks("partition:", 300, LeaseOptions.defaults());
        pool.open.complete(true);
        started.acquire(300);

        long begin = pool.time.nanos();
        LockLease order =
                locks.lock("order").acquireAsync().toCompletableFuture().join();
        assertThat(since(begin)).isLessThanOrEqualTo(Duration.ofMillis(2));
        order.close();
    }

    @Test
    void everyPermitOfALargeSemaphoreIsInUse() throws InterruptedException {
        pool.clockRuns = true;
        long begin = pool.time.nanos();
        hold(1_000, i -> locks.semaphore("gateway", 400).acquireAsync());
        pool.open.complete(true);

        started.acquire(400);
        assertThat(since(begin)).isLessThanOrEqualTo(Duration.ofMillis(400));
    }

    @Test
    void aFreeLockDoesNotWaitBehindABatchThatBlocks() throws InterruptedException {
        holdLocks("import:", 1_500, LeaseOptions.defaults());
        var report = locks.lock("report").acquireAsync().thenApply(Lease::release);
        pool.open.complete(true);

        assertThat(report.toCompletableFuture().join()).isEqualTo(ReleaseOutcome.RELEASED);
        try (Locks rival = Locks.builder(store).build()) {
            assertThat(rival.lock("report").tryAcquire().map(Lease::release)).contains(ReleaseOutcome.RELEASED);
        }
    }

    @Test
    void anotherThreadsCallDoesNotWaitForABatchThatKeepsArriving() {
        holdLocks("import:", 500, LeaseOptions.defaults());
        var consumer = CompletableFuture.supplyAsync(
                        () -> locks.lock("partition").acquireAsync().thenApply(Lease::release))
                .join();
        holdLocks("later:", 500, LeaseOptions.defaults());
        pool.open.complete(true);

        assertThat(consumer.toCompletableFuture().join()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"continuation", "serial task", "maximum hold"})
    void aBatchIsPacedWhereverItStarts(String origin) throws InterruptedException {
        Runnable batch = () -> holdLocks("order:", 5_000, LeaseOptions.defaults());
        switch (origin) {
            case "continuation" -> {
                var nightly = locks.lock("nightly").acquireAsync().thenAccept(lease -> {
                    batch.run();
                    lease.close();
                });
                pool.open.complete(true);
                nightly.toCompletableFuture().join();
            }
            case "serial task" -> {
                pool.open.complete(true);
                try (SerialExecutor serial = SerialExecutor.on(locks)) {
                    serial.submit("tenant", lease -> {
                                batch.run();
                                return 0;
                            })
                            .toCompletableFuture()
                            .join();
                }
            }
            default -> {
                holdLocks("order:", 5_000, LeaseOptions.defaults().withMaximumHold(Duration.ofSeconds(50)));
                pool.open.complete(true);
            }
        }
        started.acquire(250);
        assertThat(pool.threads.getLargestPoolSize()).isLessThan(300);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pacingTakesATenthOfAManualLeaseOrMaximumHold(boolean manual) throws InterruptedException {
        Duration limit = Duration.ofMinutes(5);
        LeaseOptions options = manual
                ? LeaseOptions.defaults()
                        .withRenewal(LeaseOptions.Renewal.MANUAL)
                        .withDuration(limit)
                : LeaseOptions.defaults().withMaximumHold(limit);
        holdLocks("order:", 400, options);
        pool.open.complete(true);
        started.acquire(256);
        assertThat(pool.threads.getLargestPoolSize()).isEqualTo(256);

        pool.time.advance(limit.dividedBy(10));
        started.acquire(400 - 256);
    }

    @Test
    void electionsAndReleasesAreNotPaced() throws InterruptedException {
        LockLease held = locks.lock("held").acquire();
        holdLocks("import:", 300, LeaseOptions.defaults());
        pool.open.complete(true);
        started.acquire(256);

        var leader = ((ElectionLock.Fenced) locks.lock("leader")).campaignAsync();
        assertThat(leader.toCompletableFuture().join().release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(held.releaseAsync().toCompletableFuture().join()).isEqualTo(ReleaseOutcome.RELEASED);
    }
}
