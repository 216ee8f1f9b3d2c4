package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing a client notifies its holders of their loss, and releases only what no other thread may be using. */
public abstract class ClosingContract extends Contract {

    /** One lease of each kind, all of them exclusive. */
    private List<CompletionStage<? extends Lease>> askForAll(Locks locks) {
        return List.of(
                locks.lock(name, renewed()).acquireAsync(),
                locks.semaphore(name, 3).withOptions(renewed()).acquireAsync(2),
                locks.readWriteLock(name).withOptions(renewed()).writeLock().acquireAsync(),
                locks.readWriteLock(name + "2")
                        .withOptions(renewed())
                        .readLock()
                        .acquireAsync(),
                locks.all(name + "3", name + "4").withOptions(renewed()).acquireAsync());
    }

    private List<Lease> takeAll(Peer peer) {
        List<Lease> leases = new ArrayList<>();
        for (CompletionStage<? extends Lease> each : askForAll(peer.locks())) leases.add(await(each));
        return leases;
    }

    /** The same, acquired by a thread that has ended since. */
    private List<Lease> takeAllOnAnEndedThread(Peer peer) throws Exception {
        Locks locks = peer.locks();
        AtomicReference<Thread> thread = new AtomicReference<>();
        List<Lease> leases = call(() -> {
                    thread.set(Thread.currentThread());
                    return takeAllHere(locks, lasting());
                })
                .get();
        thread.get().join();
        return leases;
    }

    private List<Lease> takeAllHere(Locks locks, LeaseOptions options) throws InterruptedException {
        return List.of(
                locks.lock(name, options).acquire(),
                locks.semaphore(name, 3).withOptions(options).acquire(2),
                locks.readWriteLock(name).withOptions(options).writeLock().acquire(),
                locks.readWriteLock(name + "2").withOptions(options).readLock().acquire(),
                locks.all(name + "3", name + "4").withOptions(options).acquire());
    }

    private void close(Peer peer) throws Exception {
        call(() -> {
                    peer.locks().close();
                    return true;
                })
                .get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatTheClosingThreadOrAnEndedThreadAcquiredIsReleasedBeforeCloseReturns(boolean ended) throws Exception {
        Peer peer = peer();
        List<Lease> leases = ended ? takeAllOnAnEndedThread(peer) : takeAllHere(peer.locks(), lasting());
        Peer next = peer();
        List<CompletionStage<? extends Lease>> waiters = askForAll(next.locks());
        assertThat(isDone(waiters.get(0))).isFalse();
        long began = fixture.time().nanos();
        peer.locks().close();
        assertThat(peer.wire().count(Verb.LEAVE)).isEqualTo(6);
        assertThat(leases).noneMatch(Lease::isHeld);
        for (Lease each : leases) assertThat(each.release()).isEqualTo(ReleaseOutcome.LOST);
        for (CompletionStage<? extends Lease> each : waiters)
            assertThat(await(each).isHeld()).isTrue();
        inTime(leases(0.7), began);
        assertThat(EngineAccess.names(peer.locks())).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatAnotherThreadMayBeUsingIsLeftToItsTtl(boolean asynchronous) throws Exception {
        Peer peer = peer(settings -> settings.patience(Duration.ofMillis(100)));
        List<Lease> leases = asynchronous ? takeAll(peer) : takeAllHere(peer.locks(), renewed());
        if (asynchronous) peer.locks().close();
        else close(peer);
        for (Lease each : leases) assertThat(await(each.whenLost())).isEqualTo(LossCause.REVOKED);
        assertThat(peer.wire().count(Verb.LEAVE)).isZero();
        for (CompletionStage<? extends Lease> each : askForAll(peer().locks()))
            assertThat(await(each).isHeld()).as("the leases expire").isTrue();
    }

    @Test
    void closeWaitsForTheReleaseOfAHolderThatIsStillWorking() throws Exception {
        Peer peer = peer();
        List<Lease> leases = takeAllHere(peer.locks(), lasting());
        Call<Integer> closing = call(() -> {
            peer.locks().close();
            return peer.wire().count(Verb.LEAVE);
        });
        leases.forEach(each -> await(each.whenLost()));
        assertThat(peer.wire().count(Verb.LEAVE)).isZero();
        for (Lease each : leases) assertThat(each.release()).isEqualTo(ReleaseOutcome.LOST);
        assertThat(closing.get()).isEqualTo(6);
    }

    @ParameterizedTest
    @EnumSource(
            value = Verb.class,
            names = {"ACQUIRE", "ACQUIRE_ALL", "LEAVE"})
    void closeAwaitsARequestInFlightAndTheReleasesThatFollowFromIt(Verb delayed) throws Exception {
        fixture.takesSeveralInOneStep();
        Peer peer = peer();
        peer.wire().fault(delayed, Fault.HELD_REQUEST);
        LeaseOptions options = renewed().withDuration(leases(40));
        if (delayed == Verb.ACQUIRE_ALL)
            peer.locks().all(name, name + "2").withOptions(options).acquireAsync();
        else peer.locks().lock(name, options).acquireAsync().thenAccept(Lease::releaseAsync);
        fixture.eventually("it is in flight", () -> peer.wire().count(delayed) > 0);
        Call<Boolean> closing = call(() -> {
            peer.locks().close();
            peer.wire().die();
            return true;
        });
        fixture.during(leases(0.1), "close waits", () -> !closing.isDone());
        peer.wire().fault(Fault.NONE);
        peer.wire().letGo();
        closing.get();
        assertThat(peer().locks().lock(name).tryAcquire()).isPresent();
    }

    @Test
    void eachHolderIsNotifiedBeforeItsLeaseIsReleased() throws Exception {
        Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
        AtomicBoolean delayed = new AtomicBoolean();
        Peer peer = peer(settings -> settings.patience(leases(0.6, 2)).callbacks(task -> {
            if (delayed.get()) callbacks.add(task);
            else task.run();
        }));
        List<CompletionStage<LossCause>> losses =
                takeAllOnAnEndedThread(peer).stream().map(Lease::whenLost).toList();
        List<CompletionStage<? extends Lease>> waiters = askForAll(peer().locks());
        await(waiters.get(3));
        delayed.set(true);
        Call<Boolean> closing = call(() -> {
            peer.locks().close();
            return true;
        });
        fixture.eventually("all losses are queued", () -> callbacks.size() == 6);
        fixture.passes(leases(0.1));
        assertThat(waiters).filteredOn(Contract::isDone).as("only the reader").containsExactly(waiters.get(3));
        callbacks.forEach(Runnable::run);
        closing.get();
        for (CompletionStage<LossCause> each : losses) assertThat(await(each)).isEqualTo(LossCause.REVOKED);
        for (CompletionStage<? extends Lease> each : waiters)
            assertThat(await(each).isHeld()).isTrue();
    }

    @Test
    void noNameOfSeveralIsReleasedWhileTheirHolderIsStopping() throws Exception {
        Peer peer = peer(settings -> settings.patience(leases(0.6, 2)).callbacks(task -> {
            Thread thread = new Thread(task);
            fixture.started(thread);
            thread.start();
        }));
        Lease both = call(peer.locks().all(name, name + "2").withOptions(renewed())::acquire)
                .get();
        CompletableFuture<Boolean> stopping = new CompletableFuture<>();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        both.whenLost().thenRun(() -> {
            stopping.complete(true);
            stopped.join();
        });
        List<CompletionStage<? extends Lease>> waiters = List.of(
                peer().lock(name, renewed()).acquireAsync(),
                peer().lock(name + "2", renewed()).acquireAsync());
        call(() -> {
            peer.locks().close();
            return true;
        });
        await(stopping);
        fixture.during(leases(0.1), "both wait", () -> waiters.stream().noneMatch(Contract::isDone));
        stopped.complete(true);
        waiters.forEach(this::await);
    }

    @Test
    void closingInterruptsOtherHoldersButNotItsOwnThread() throws Exception {
        Peer peer = peer();
        LeaseOptions options = renewed().withInterruptOnLoss(true);
        CountDownLatch working = new CountDownLatch(1);
        Call<ReleaseOutcome> worker = call(() -> {
            Lease lease = peer.locks().lock(name, options).acquire();
            working.countDown();
            assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
            return lease.release();
        });
        fixture.eventually("it works", () -> working.getCount() == 0);
        Call<Boolean> closer = call(() -> {
            Lease own = peer.locks().lock(name + "2", options).acquire();
            Lock view = peer.locks().lock(name + "3").asJavaLock();
            view.lock();
            peer.locks().close();
            assertThatThrownBy(view::unlock).isInstanceOf(LeaseLostException.class);
            assertThatThrownBy(own::renew).hasMessageContaining("client was closed");
            return Thread.interrupted();
        });
        assertThat(closer.get()).isFalse();
        assertThat(worker.get()).isEqualTo(ReleaseOutcome.LOST);
    }

    @Test
    @DisplayName("close fails all waiters, and none of them keeps its place in the queue")
    void closingFailsAllWaiters() throws Exception {
        List<Lease> held = takeAll(peer());
        Peer peer = peer();
        List<CompletionStage<? extends Lease>> waiters =
                new ArrayList<>(askForAll(peer.locks()).subList(0, 3));
        waiters.add(
                peer.locks().all(name + "3", name + "5").withOptions(lasting()).acquireAsync());
        fixture.passes(leases(0.05));
        close(peer);
        for (CompletionStage<? extends Lease> each : waiters)
            assertThat(failure(each)).isInstanceOf(IllegalStateException.class);
        held.forEach(Lease::close);
        List<Lease> next = takeAll(peer());
        assertThat(next).allMatch(Lease::isHeld);
        assertThat(await(peer().lock(name + "5", lasting()).acquireAsync()).isHeld())
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"REFUSED", "LOST_REQUEST", "SILENT"})
    @DisplayName("a store that does not answer neither keeps close from returning nor leaves anything running")
    void closeReturnsThoughTheStoreDoesNotAnswer(Fault fault) throws Exception {
        Peer peer = peer(settings -> settings.patience(Duration.ofMillis(100)));
        List<Lease> leases = takeAllHere(peer.locks(), renewed());
        peer.wire().fault(fault);
        peer.locks().close();
        assertThat(leases).noneMatch(Lease::isHeld);
        for (CompletionStage<? extends Lease> each : askForAll(peer().locks()))
            assertThat(await(each).isHeld()).as("the leases end").isTrue();
        fixture.eventually("no timer is left", () -> peer.clock().pending() == 0);
    }
}
