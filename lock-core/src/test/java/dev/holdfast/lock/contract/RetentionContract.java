package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.inspect.Inspector;
import dev.holdfast.lock.internal.EngineLease;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Locks that a client keeps between two of its callers. */
public abstract class RetentionContract extends Contract {

    /** Longer than any test takes, so that only another client or a close can end the retention. */
    private LeaseOptions retained() {
        return renewed().withRetention(Duration.ofHours(1));
    }

    @Test
    void aRetainedLockIsAcquiredAgainWithoutACommand() {
        Peer peer = peer();
        LeaseOptions options = retained().withDuration(lasting().duration());
        LockLease first = peer.take(name, options);
        assertThat(first.release()).isEqualTo(ReleaseOutcome.RELEASED);
        long token = first.fencingToken();
        int asked = peer.wire().calls().size();
        for (int i = 0; i < 7; i++) {
            LockLease next = peer.take(name, options);
            assertThat(next.fencingToken()).isGreaterThan(token);
            token = next.fencingToken();
            next.close();
        }
        assertThat(peer.wire().calls()).hasSize(asked);
    }

    /** The token of the last of so many holds, each of which has a larger one than the one before. */
    private long lastOf(int holds, Peer peer) {
        long token = 0;
        for (int i = 0; i < holds; i++) {
            LockLease lease = peer.take(name, retained());
            assertThat(lease.fencingToken()).isGreaterThan(token);
            token = lease.fencingToken();
            lease.close();
        }
        return token;
    }

    /** More than one grant has tokens for, and than a block of reserved numbers begins with. */
    @Test
    void tokensGrowOverThousandsOfHoldsAndToTheNextClient() {
        Peer peer = peer();
        long token = lastOf(10_000, peer);
        LockLease other = await(peer().lock(name, lasting()).acquireAsync());
        assertThat(other.fencingToken()).isGreaterThan(token);
        // One grant alone has tokens for 256 holds. In real time, more may be reserved too late, and it acquires anew.
        if (fixture.time() instanceof VirtualTime)
            assertThat(peer.wire().count(Verb.ACQUIRE) + peer.wire().count(Verb.YIELD))
                    .isLessThan(10);
    }

    @Test
    void tokensGrowThoughTheStoreReservesNone() {
        Peer peer = peer();
        peer.wire().fault(Verb.RAISE, Fault.REFUSED);
        long token = lastOf(600, peer);
        LockLease other = await(peer().lock(name, renewed()).acquireAsync());
        assertThat(other.fencingToken()).isGreaterThan(token);
    }

    @Test
    void anotherClientGetsARetainedLock() {
        Peer peer = peer();
        peer.take(name, retained()).close();
        LockLease other = await(peer().lock(name, lasting()).acquireAsync());
        assertThat(other.isHeld()).isTrue();
        assertThat(peer.lock(name, retained()).tryAcquire()).isEmpty();
    }

    @Test
    void aLockThatStaysTakenAfterItsReleaseIsNotRetained() {
        Peer peer = peer();
        ((EngineLease) peer.take(name, retained())).releaseAfter(leases(20));
        assertThat(await(peer.lock(name, retained()).tryAcquireAsync())).isEmpty();
    }

    @Test
    void aCallerThatDoesNotWaitGetsARetainedLock() {
        peer().take(name, retained()).close();
        Peer caller = peer();
        // The caller gives the retaining client 250 ms to release, which a loaded machine may exceed.
        if (!isVirtual()) caller.clock().stall();
        Optional<LockLease> other = await(caller.lock(name, renewed()).tryAcquireAsync());
        assertThat(other).isPresent();
    }

    @Test
    void aCallerThatDoesNotWaitIsRefusedIfTheLockIsInUse() {
        Peer peer = peer();
        peer.take(name, retained()).close();
        LockLease used = peer.take(name, retained());
        Peer other = peer();
        assertThat(await(other.lock(name, lasting()).tryAcquireAsync())).isEmpty();
        assertThat(used.isHeld()).isTrue();
        fixture.eventually("the refused caller leaves", () -> other.wire().answered(Verb.LEAVE) > 0);
        used.close();
        // The refused caller is not left in the queue, where it would be granted the lock.
        assertThat(await(peer().lock(name, lasting()).tryAcquireAsync())).isPresent();
    }

    @Test
    void aCallerThatDoesNotWaitIsRefusedAtOnceIfOthersWait() {
        Peer peer = peer();
        LockLease used = peer.take(name, retained());
        CompletionStage<LockLease> waiting = peer().lock(name, lasting()).acquireAsync();
        fixture.eventually("the other client waits", () -> peer.wire().wanted() > 0);
        Peer third = peer();
        assertThat(await(third.lock(name, lasting()).tryAcquireAsync())).isEmpty();
        assertThat(third.wire().calls()).hasSize(1);
        used.close();
        await(waiting).close();
    }

    @Test
    void whoeverWaitsElsewhereComesBeforeTheNextCallerHere() {
        realTimeClaim = LONG_CLAIM;
        Peer peer = peer();
        LockLease used = peer.take(name, retained());
        CompletionStage<LockLease> waiting = peer().lock(name, lasting()).acquireAsync();
        fixture.eventually("the other client waits", () -> peer.wire().wanted() > 0);
        fixture.passes(Duration.ofMillis(20));
        used.close();
        CompletionStage<LockLease> next = peer.lock(name, retained()).acquireAsync();
        LockLease other = await(waiting);
        assertThat(isDone(next)).isFalse();
        other.close();
        assertThat(await(next).fencingToken()).isGreaterThan(other.fencingToken());
    }

    @Test
    void theRetentionEndsByItself() {
        Peer peer = peer();
        peer.take(name, lasting().withRetention(leases(0.2))).close();
        // A client of the released version asks nobody: it finds the lock free when the retention is over.
        fixture.eventually("the lock is released", () -> peer.wire().count(Verb.LEAVE) == 1);
    }

    @Test
    void aLeaseThatExpiredWhileItWasRetainedIsNotHandedOut() {
        Peer peer = peer();
        peer.take(name, retained()).close();
        peer.standStill();
        fixture.passes(leases(1.5));
        LockLease other = peer().take(name, renewed());
        peer.goOn();
        assertThat(await(peer.lock(name, retained()).tryAcquireAsync())).isEmpty();
        assertThat(other.isHeld()).isTrue();
    }

    @Test
    void closingTheClientReleasesWhatItRetains() throws Exception {
        Peer peer = peer();
        peer.take(name, retained()).close();
        call(() -> {
                    peer.locks().close();
                    return true;
                })
                .get();
        assertThat(peer().lock(name, lasting().withMinimumHold(Duration.ofMillis(1)))
                        .tryAcquire())
                .isPresent();
    }

    @Test
    void aForcedReleaseAndARequestEndTheRetention() {
        fixture.inspects();
        Peer peer = peer();
        peer.take(name, retained()).close();
        Inspector inspector = peer().locks().inspector();
        await(inspector.requestReleaseAsync(Kind.LOCK, name, "anna"));
        fixture.eventually("the lock is released", () -> peer.wire().count(Verb.LEAVE) == 1);
        // It was not wanted by another client, so it is retained again.
        peer.take(name, retained()).close();
        await(inspector.forceReleaseAsync(Kind.LOCK, name, "anna"));
        assertThat(await(peer().lock(name, lasting()).tryAcquireAsync())).isPresent();
    }

    @Test
    void severalLocksAreAcquiredTogetherThoughSomeAreRetained() {
        Peer peer = peer();
        String second = name + "-2";
        peer.take(name, retained()).close();
        peer().take(second, retained()).close();
        Optional<MultiLease> here = await(
                peer.locks().all(List.of(name, second)).withOptions(retained()).tryAcquireAsync());
        assertThat(here).isPresent();
        here.orElseThrow().close();
        Optional<MultiLease> there = await(
                peer().locks().all(List.of(name, second)).withOptions(lasting()).tryAcquireAsync());
        assertThat(there).isPresent();
    }

    @Test
    void onlyPlainLocksAreRetained() {
        Peer peer = peer();
        assertThatThrownBy(() -> peer.semaphore(name, 3, retained())).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> peer.readWriteLock(name, retained())).isInstanceOf(IllegalArgumentException.class);
    }
}
