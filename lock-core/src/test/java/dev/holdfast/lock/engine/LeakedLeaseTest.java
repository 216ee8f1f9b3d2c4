package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.internal.EngineLease;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.schedule.RunOnce;
import dev.holdfast.lock.serial.SerialExecutor;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After a garbage collection, a leaked lease expires, and a lease whose work may still run does not. */
@SuppressWarnings("FutureReturnValueIgnored") // dropping references is the subject
@Tag("long")
class LeakedLeaseTest {

    private static final Duration TWO_LEASES = Duration.ofSeconds(60);

    private final VirtualTime time = new VirtualTime();
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    private final List<Subject> leaks = new CopyOnWriteArrayList<>();
    private final Locks rival = client().build();
    private final Locks locks = client().listener(new LockListener() {
                @Override
                public void abandoned(Subject subject) {
                    leaks.add(subject);
                }
            })
            .build();

    enum Primitive {
        LOCK,
        PLAIN_LOCK,
        PERMIT,
        WRITE_LOCK,
        MULTI_LOCK;

        CompletableFuture<? extends Lease> acquireAsync(Locks client) {
            CompletionStage<? extends Lease> stage = switch (this) {
                case LOCK -> client.lock("job:a").acquireAsync();
                case PLAIN_LOCK -> client.plainLock("job:a").acquireAsync();
                case PERMIT -> client.semaphore("job:a", 1).acquireAsync();
                case WRITE_LOCK -> client.readWriteLock("job:a").writeLock().acquireAsync();
                case MULTI_LOCK -> client.all("job:a", "b").acquireAsync();
            };
            return stage.toCompletableFuture();
        }

        /** Drops the lease, if it gets one. */
        boolean tryAcquire(Locks client) throws InterruptedException {
            return switch (this) {
                case LOCK -> client.lock("job:a").tryAcquire().isPresent();
                case PLAIN_LOCK -> client.plainLock("job:a").tryAcquire().isPresent();
                case PERMIT -> client.semaphore("job:a", 1).tryAcquire().isPresent();
                case WRITE_LOCK ->
                    client.readWriteLock("job:a").writeLock().tryAcquire().isPresent();
                case MULTI_LOCK -> client.all("job:a", "b").tryAcquire().isPresent();
            };
        }
    }

    private Locks.Builder client() {
        return Locks.builder(store).time(time).callbacks(new Trampoline());
    }

    /** Whether the rival gets in. The first renewals drop the reference to a thread that has ended. */
    private boolean isFreeAfterGc(Primitive primitive) throws InterruptedException {
        time.advance(TWO_LEASES);
        System.gc();
        time.advance(TWO_LEASES);
        return primitive.tryAcquire(rival);
    }

    private static <T> T onAThreadThatEnds(Callable<T> body) throws Exception {
        FutureTask<T> task = new FutureTask<>(body);
        Thread thread = new Thread(task);
        thread.start();
        thread.join();
        return task.get();
    }

    private boolean getsInByTrying(Primitive primitive) throws InterruptedException {
        for (int i = 0; i < 30; i++) {
            time.advance(Duration.ofSeconds(2));
            if (primitive.tryAcquire(locks)) return true;
        }
        return false;
    }

    @ParameterizedTest
    @EnumSource
    void aGrantAfterGetHasTimedOutExpires(Primitive primitive) throws Exception {
        Lease first = primitive.acquireAsync(rival).join();
        assertThatThrownBy(() -> primitive.acquireAsync(locks).get(0, TimeUnit.SECONDS))
                .isInstanceOf(TimeoutException.class);
        first.close();
        assertThat(isFreeAfterGc(primitive)).isTrue();
        assertThat(leaks).isNotEmpty().doesNotHaveDuplicates();
    }

    @Test
    void aGrantAfterALaterStageHasTimedOutExpiresAndIsLoggedOnce() throws Exception {
        Lease first = rival.lock("job:a").acquire();
        Primitive.LOCK.acquireAsync(locks).thenAccept(Lease::close).completeExceptionally(new TimeoutException());
        try (Logs logs = Logs.of(Hold.class.getName())) {
            first.close();
            assertThat(isFreeAfterGc(Primitive.LOCK)).isTrue();
            assertThat(logs.warnings())
                    .filteredOn(line -> line.contains("lock 'job:a'"))
                    .singleElement()
                    .asString()
                    .contains("is not renewed", "cancel the future");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseThatPendingWorkWillReleaseIsKept(Primitive primitive) throws Exception {
        CompletableFuture<String> work = new CompletableFuture<>();
        primitive.acquireAsync(locks).thenCompose(lease -> work.thenRun(lease::releaseAsync));
        assertThat(isFreeAfterGc(primitive)).isFalse();
        work.complete("done");
        assertThat(primitive.tryAcquire(rival)).isTrue();
        assertThat(leaks).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void triesDoNotKeepTheLeakOfAnEndedThreadAlive(Primitive primitive) throws Exception {
        assertThat(onAThreadThatEnds(() -> primitive.tryAcquire(locks))).isTrue();
        System.gc();
        assertThat(getsInByTrying(primitive)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void theLeakOfALiveThreadIsKeptAndReportedDespiteTries(Primitive primitive) throws Exception {
        assertThat(primitive.tryAcquire(locks)).isTrue();
        System.gc();
        assertThat(getsInByTrying(primitive)).isFalse();
        assertThat(leaks).isNotEmpty().doesNotHaveDuplicates();
    }

    @Test
    void triesDoNotHideAThreadThatWaitsForItself() throws Exception {
        Thread nested = new Thread(new FutureTask<>(() -> List.of(
                locks.plainLock("job:a").acquire(), locks.plainLock("job:a").acquire())));
        try (Logs logs = Logs.of(SelfWait.class.getName())) {
            nested.start();
            await().until(() -> Blocking.isWaiting(nested));
            for (int i = 0; i < 10; i++) {
                time.advance(Duration.ofMillis(500));
                assertThat(locks.plainLock("job:a").tryAcquire()).isEmpty();
            }
            assertThat(logs.warnings()).hasSize(1);
        } finally {
            nested.interrupt();
            nested.join();
        }
    }

    @Test
    void aDetachedLeaseIsKeptWhileItIsReferenced() throws Exception {
        Lease lease = onAThreadThatEnds(locks.lock("job:a")::acquire);
        ((EngineLease) lease).detachFromThread();
        assertThat(isFreeAfterGc(Primitive.LOCK)).isFalse();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void aDetachedLeakExpiresAlthoughItsThreadLives() throws Exception {
        ((EngineLease) locks.lock("job:a").acquire()).detachFromThread();
        assertThat(isFreeAfterGc(Primitive.LOCK)).isTrue();
    }

    @Test
    void anUnreferencedElectionKeepsItsLease() throws Exception {
        LeaderElection.builder(locks.lock("job:a")).time(time).build().campaign();
        assertThat(isFreeAfterGc(Primitive.LOCK)).isFalse();
        assertThat(leaks).isEmpty();
    }

    @Test
    void anUnreferencedJobKeepsItsLeaseWhileQueuedAndWhileRunning() throws Exception {
        List<Runnable> queue = new ArrayList<>();
        List<Boolean> free = new ArrayList<>();
        RunOnce.builder(locks.lock("job:a"))
                .minimumHold(Duration.ofSeconds(1))
                .build()
                .tryRunAsync(queue::add, lease -> free.add(isFreeAfterGc(Primitive.LOCK)));
        free.add(isFreeAfterGc(Primitive.LOCK));
        queue.remove(0).run();
        assertThat(free).containsExactly(false, false);
    }

    @Test
    void anUnreferencedSerialTaskKeepsItsLease() throws Exception {
        CompletableFuture<String> work = new CompletableFuture<>();
        SerialExecutor.builder(locks)
                .prefix("job:")
                .time(time)
                .executor(new Trampoline())
                .build()
                .submitAsync("a", lease -> work);
        assertThat(isFreeAfterGc(Primitive.LOCK)).isFalse();
        work.complete("done");
        assertThat(rival.lock("job:a").tryAcquire()).isPresent();
    }
}
