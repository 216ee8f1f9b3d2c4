package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.internal.EngineLease;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A name that nobody uses any more does not stay blocked for a lease. */
class FreeNameTest extends Scripted {

    private static final LeaseOptions HOUR = MANUAL.withDuration(Duration.ofHours(1));

    @Test
    void aReleaseIsRepeatedAfterEachReconnectWhileItIsRecent() {
        held(AUTOMATIC, 5).releaseAsync();
        Question acknowledged = store.next("leave");
        acknowledged.is(true);
        after(Duration.ofSeconds(12));
        store.client().reconnected();
        Question repeated = store.next("leave");
        assertThat(repeated.owner()).isEqualTo(acknowledged.owner());
        repeated.is(true);
        store.client().reconnected();
        Question atTheNewPrimary = store.next("leave");
        assertThat(atTheNewPrimary.owner()).isEqualTo(acknowledged.owner());
        after(Duration.ofSeconds(3));
        atTheNewPrimary.is(true);
        store.client().reconnected();
        store.nothing();
    }

    @Test
    void aSeriesOfReconnectsDoesNotMultiplyTheRepetitions() {
        held(AUTOMATIC, 5).releaseAsync();
        store.next("leave").is(true);
        for (int i = 0; i < 5; i++) store.client().reconnected();
        store.next("leave").is(true);
        store.nothing();
    }

    @Test
    void soIsAReleaseThatQueuedTheNextCaller() {
        LockLease lease = held(AUTOMATIC, 5);
        var _ = acquire(AUTOMATIC);
        after(millis(100));
        lease.releaseAsync();
        Question yielded = store.next("yield");
        yielded.granted(6);
        store.client().reconnected();
        assertThat(store.next("leave").owner()).isEqualTo(yielded.owner());
    }

    @Test
    void aRepeatedReleaseKeepsTheMinimumHold() {
        held(AUTOMATIC.withMinimumHold(Duration.ofSeconds(20)), 5).releaseAsync();
        store.next("leaveAfter").is(true);
        after(Duration.ofSeconds(5));
        store.client().reconnected();
        assertThat(store.next("leaveAfter").lease()).isEqualTo(Duration.ofSeconds(15));
    }

    @Test
    void aTryBehindALocalHolderIsRefusedOnlyByARecentConfirmation() {
        held(HOUR, 5);
        assertThat(got(locks.lock(NAME).tryAcquireAsync())).isEmpty();
        store.nothing();
        after(Duration.ofSeconds(2));
        var refused = locks.lock(NAME).tryAcquireAsync();
        assertThat(refused.toCompletableFuture()).isNotDone();
        store.next("renew").is(true);
        assertThat(got(refused)).isEmpty();
        after(Duration.ofSeconds(2));
        var granted = locks.lock(NAME).tryAcquireAsync();
        store.next("renew").is(false);
        store.next("acquire").granted(6);
        assertThat(got(granted)).isPresent();
    }

    @Test
    void withoutAReplyThatTryIsRefusedAfterASecond() {
        held(HOUR, 5);
        after(Duration.ofSeconds(2));
        var tried = locks.lock(NAME).tryAcquireAsync();
        after(millis(1000));
        assertThat(got(tried)).isEmpty();
    }

    @Test
    void aWaiterBehindALocalHolderNoticesThatItsKeyWasDeleted() {
        LockLease lease = held(HOUR, 5);
        CompletableFuture<LockLease> next = acquire(AUTOMATIC);
        after(millis(1000));
        store.next("renew").is(true);
        after(millis(1000));
        store.next("renew").is(false);
        store.next("acquire").granted(6);
        assertThat(got(next).isHeld()).isTrue();
        assertThat(isLost(lease, LossCause.REFUSED)).isTrue();
    }

    @Test
    void aRenewalInFlightDoesNotUndoAShorterTtl() {
        LockLease lease = held(HOUR, 5);
        lease.renewAsync();
        Question inFlight = store.next("renew");
        CompletableFuture<Void> shortened =
                CompletableFuture.runAsync(() -> ((EngineLease) lease).expireAfter(Duration.ofSeconds(5)));
        Awaitility.await().until(() -> shortened.isDone() || store.all.size() == 3);
        inFlight.is(true);
        store.all.get(2).is(true);
        shortened.join();
        assertThat(lease.remaining()).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void aWaiterNearTheFrontKeepsTheTransportsChecksRunning() {
        var _ = acquire(AUTOMATIC);
        store.next("acquire").busy(1, LEASE);
        assertThat(store.client().holds(name -> true)).isFalse();
        after(millis(1100));
        assertThat(store.client().holds(name -> true)).isTrue();
        assertThat(store.client().holdsLease()).isFalse();
    }

    @Test
    void theTransportLearnsWhetherALeaseIsHeld() {
        var lease = acquire(AUTOMATIC);
        store.next("acquire").granted(1);
        assertThat(store.client().holdsLease()).isTrue();
        after(LEASE);
        assertThat(lease.join().isHeld()).isFalse();
        assertThat(store.client().holdsLease()).isFalse();
    }

    @Test
    void aCallForSeveralLocksEndsSoonAfterItsTimeoutInAnOutage() {
        var both = locks.all("a", "b").tryAcquireAsync(Duration.ofSeconds(1));
        store.next("acquireAll").unknown();
        after(Duration.ofSeconds(2));
        assertThat(both.toCompletableFuture()).isCompletedExceptionally();
    }

    @Test
    void closeAwaitsTheGrantsOfAnInterruptedCallForSeveralLocks() throws Exception {
        Thread caller = new Thread(new FutureTask<>(locks.all("a", "b")::acquire));
        caller.start();
        Awaitility.await().until(() -> Blocking.isWaiting(caller));
        caller.interrupt();
        caller.join();
        Thread closer = new Thread(locks::close);
        closer.start();
        Awaitility.await().until(() -> Blocking.isWaiting(closer) || !closer.isAlive());
        assertThat(store.isSubscribed()).as("still open").isTrue();
        store.next("acquireAll").answer().complete(List.of(5L, 6L));
        store.next("leave").is(true);
        store.next("leave").is(true);
        closer.join();
    }

    @Test
    void aRefusedCallForSeveralLocksReturnsWhenItsNamesAreFree() {
        var both = locks.all("a", "b").tryAcquireAsync();
        store.next("acquireAll").refused();
        store.next("acquire").granted(5);
        store.next("acquire").busy(1, LEASE);
        Question leave = store.next("leave");
        assertThat(both.toCompletableFuture()).isNotDone();
        leave.is(true);
        assertThat(got(both)).isEmpty();
    }
}
