package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.CallbackPool;
import dev.holdfast.lock.internal.ElectionLock;
import dev.holdfast.lock.serial.SerialExecutor;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.testing.ClientClock;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What happens to a grant while it waits for a thread. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class QueuedGrantTest {

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final LockListener listener = new LockListener() {
        @Override
        public void waiting(Subject subject) {
            events.add("waiting for " + subject.name());
        }

        @Override
        public void acquired(Subject subject, Lease lease, Duration waited, Arrival arrival) {
            events.add("acquired " + subject.name() + " after " + waited.toSeconds() + " s");
        }
    };

    private final ControlledPool pool = new ControlledPool();
    private final VirtualTime time = new VirtualTime();
    private final ClientClock clock = new ClientClock(time);
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    private final FaultyStore connection = new FaultyStore(store);
    private final Locks locks = Locks.builder(connection)
            .time(clock)
            .listener(listener)
            .callbacks(pool.executor)
            .build();
    private final Locks rival = Locks.builder(store).time(time).build();
    private final CompletableFuture<Boolean> unblocked = pool.open;

    @AfterEach
    void close() {
        unblocked.complete(true);
        clock.resume();
        locks.close();
        rival.close();
    }

    private void revoke(Kind kind, String name) {
        assertThat(rival.inspector().forceRelease(kind, name, "operator")).isTrue();
    }

    private LockLease loseToRival(String name) throws InterruptedException {
        revoke(Kind.LOCK, name);
        return rival.lock(name).acquire();
    }

    private long requestsFor(String name) {
        return connection.calls().stream()
                .filter(call -> call.verb() == Verb.ACQUIRE && call.name().equals(name))
                .count();
    }

    /** The queue's workers are real threads, so virtual time must not run ahead of them. */
    private void advanceUntil(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            time.advance(Duration.ofMillis(1));
            Thread.sleep(1);
        }
    }

    @Test
    void aLostLeaseIsAcquiredAgain() {
        var one = locks.lock("lock").tryAcquireAsync().toCompletableFuture();
        var several = locks.all("a", "b").tryAcquireAsync().toCompletableFuture();
        time.advance(Duration.ofSeconds(2));
        revoke(Kind.LOCK, "lock");
        revoke(Kind.LOCK, "b");
        unblocked.complete(true);

        assertThat(one.join().orElseThrow().release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(several.join().orElseThrow().release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(events)
                .containsExactlyInAnyOrder("acquired lock after 2 s", "acquired a after 2 s", "acquired b after 2 s");
    }

    @Test
    void aLeaseLostBeforeAnIdleThreadWakesUpIsAcquiredAgain() throws InterruptedException {
        BlockingQueue<Runnable> handedOver = new LinkedBlockingQueue<>();
        ThreadPoolExecutor idle =
                new ThreadPoolExecutor(0, Integer.MAX_VALUE, 0, TimeUnit.SECONDS, new SynchronousQueue<>()) {
                    @Override
                    public BlockingQueue<Runnable> getQueue() {
                        return handedOver;
                    }
                };
        CallbackPool callbacks = new CallbackPool(idle, Runnable::run, time, nanos -> {});
        try (Locks client = Locks.builder(store).time(time).callbacks(callbacks).build()) {
            var call = client.lock("lock").acquireAsync().toCompletableFuture();
            revoke(Kind.LOCK, "lock");
            while (!call.isDone()) handedOver.take().run();

            assertThat(call.join().release()).isEqualTo(ReleaseOutcome.RELEASED);
        }
    }

    @Test
    void aManualLeaseThatAgedOrExpiredInTheQueueStartsWithItsFullLength() {
        LeaseOptions manual = LeaseOptions.defaults().withRenewal(LeaseOptions.Renewal.MANUAL);
        var expired = locks.lock("expired", manual).acquireAsync().toCompletableFuture();
        time.advance(Duration.ofSeconds(15));
        var old = locks.lock("old", manual).acquireAsync().toCompletableFuture();
        time.advance(Duration.ofSeconds(15));
        var aged = locks.all("a", "b").withOptions(manual).acquireAsync().toCompletableFuture();
        time.advance(Duration.ofSeconds(5));
        unblocked.complete(true);

        for (Lease lease : List.of(expired.join(), old.join(), aged.join())) {
            assertThat(lease.remaining()).isGreaterThan(Duration.ofSeconds(29));
            lease.close();
        }
    }

    @Test
    void aManualLeaseThatHardlyWaitedIsNotRenewed() {
        LeaseOptions manual = LeaseOptions.defaults().withRenewal(LeaseOptions.Renewal.MANUAL);
        var call = locks.lock("lock", manual).acquireAsync().toCompletableFuture();
        time.advance(Duration.ofSeconds(2));
        unblocked.complete(true);

        try (LockLease lease = call.join()) {
            assertThat(lease.remaining()).isLessThan(Duration.ofSeconds(28));
        }
    }

    @Test
    void aCandidateThatCampaignsAgainReportsNoWait() {
        var call = ((ElectionLock.Fenced) locks.lock("leader")).campaignAsync().toCompletableFuture();
        time.advance(Duration.ofSeconds(2));
        revoke(Kind.LOCK, "leader");
        unblocked.complete(true);

        assertThat(call.join().release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(events).containsExactly("acquired leader after 0 s");
    }

    @Test
    void theCallWaitsForANewHolder() throws InterruptedException {
        var call = locks.lock("lock").acquireAsync().toCompletableFuture();
        LockLease theirs = loseToRival("lock");
        unblocked.complete(true);

        assertThat(events.take()).isEqualTo("waiting for lock");
        theirs.release();
        try (LockLease ours = call.join()) {
            assertThat(ours.fencingToken()).isGreaterThan(theirs.fencingToken());
        }
    }

    @Test
    void theTimeoutDoesNotStartAgain() throws InterruptedException {
        var one = locks.lock("lock").tryAcquireAsync(Duration.ofSeconds(1)).toCompletableFuture();
        var several = locks.all("a", "b").tryAcquireAsync(Duration.ofSeconds(1)).toCompletableFuture();
        var theirs = List.of(loseToRival("lock"), loseToRival("b"));
        time.advance(Duration.ofSeconds(2));
        unblocked.complete(true);

        assertThat(one.join()).isEmpty();
        assertThat(several.join()).isEmpty();
        assertThat(rival.lock("a").acquire().release()).isEqualTo(ReleaseOutcome.RELEASED);
        theirs.forEach(Lease::close);
    }

    @Test
    void aCallFromBeforeALongOutageDoesNotFailFast() throws InterruptedException {
        var call = locks.lock("lock").acquireAsync().toCompletableFuture();
        connection.fault(Fault.REFUSED);
        for (int second = 0; second < 40; second++) {
            locks.lock("other:" + second).tryAcquireAsync().thenAccept(lease -> lease.ifPresent(Lease::close));
            time.advance(Duration.ofSeconds(1));
        }
        unblocked.complete(true);
        // The third request shows that the second was refused.
        advanceUntil(() -> call.isDone() || requestsFor("lock") >= 3);
        connection.fault(Fault.NONE);
        advanceUntil(call::isDone);

        assertThat(call.join().release()).isEqualTo(ReleaseOutcome.RELEASED);
        // Runs the pending retries, which close() would wait for.
        time.advance(Duration.ofSeconds(10));
    }

    @Test
    void cancellingEndsTheSecondWait() throws InterruptedException {
        var one = locks.lock("lock").acquireAsync().toCompletableFuture();
        var several = locks.all("a", "b").acquireAsync().toCompletableFuture();
        var theirs = List.of(loseToRival("lock"), loseToRival("b"));
        unblocked.complete(true);
        assertThat(List.of(events.take(), events.take()))
                .containsExactlyInAnyOrder("waiting for lock", "waiting for b");

        one.cancel(false);
        several.cancel(false);
        theirs.forEach(Lease::close);
        assertThat(rival.all("a", "b", "lock").acquire().release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(events).isEmpty();
    }

    @Test
    void aLeaseThatExpiredInAJvmPauseIsNotDelivered() throws InterruptedException {
        var call = locks.lock("lock").tryAcquireAsync().toCompletableFuture();
        clock.stall();
        time.advance(Duration.ofMinutes(1));
        LockLease theirs = rival.lock("lock").acquire();
        unblocked.complete(true);

        assertThat(call.join()).isEmpty();
        theirs.release();
    }

    @Test
    void aWallClockStepBeyondTheLeaseCountsAsASuspend() throws InterruptedException {
        var table = locks.readWriteLock("table");
        var upgrade = table.tryUpgradeAsync(table.readLock().acquire()).toCompletableFuture();
        var call = locks.lock("lock").acquireAsync().toCompletableFuture();
        clock.jumpWall(Duration.ofMinutes(1));
        unblocked.complete(true);

        try (LockLease lease = call.join()) {
            assertThat(lease.isHeld()).isTrue();
        }
        assertThatThrownBy(upgrade::join).hasCauseInstanceOf(LeaseLostException.class);
    }

    @Test
    void aConversionFailsIfItsLeaseWasLost() throws InterruptedException {
        var lost = locks.readWriteLock("lost");
        var intact = locks.readWriteLock("intact");
        var upgrade = lost.tryUpgradeAsync(lost.readLock().acquire()).toCompletableFuture();
        var downgrade = intact.downgradeAsync(intact.writeLock().acquire()).toCompletableFuture();
        revoke(Kind.WRITE, "lost");
        unblocked.complete(true);

        assertThatThrownBy(upgrade::join).hasCauseInstanceOf(LeaseLostException.class);
        assertThat(downgrade.join().release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void closingFailsAQueuedGrantLikeAWaitingCall() {
        Locks closing = Locks.builder(new InMemoryLeaseStore())
                .patience(Duration.ofMillis(1))
                .callbacks(pool.executor)
                .build();
        var one = closing.lock("lock").acquireAsync().toCompletableFuture();
        var several = closing.all("a", "b").acquireAsync().toCompletableFuture();
        closing.close();
        unblocked.complete(true);

        assertThatThrownBy(one::join).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(several::join).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void serialTasksKeepTheirOrder() {
        try (SerialExecutor serial = SerialExecutor.on(locks)) {
            AtomicInteger runs = new AtomicInteger();
            var first = serial.submit("customer", lease -> lease.isHeld() ? runs.incrementAndGet() : 0)
                    .toCompletableFuture();
            var second =
                    serial.submit("customer", lease -> runs.incrementAndGet()).toCompletableFuture();
            revoke(Kind.LOCK, locks.inspector().names(Kind.LOCK, "").findFirst().orElseThrow());
            unblocked.complete(true);
            assertThat(List.of(first.join(), second.join())).containsExactly(1, 2);
        }
    }
}
