package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.EngineLease;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A lock with a minimum hold stays taken for this time, even if it is released earlier. */
public abstract class MinimumHoldContract extends Contract {

    private LeaseOptions atLeast(double leases) {
        return lasting().withMinimumHold(leases(leases));
    }

    /** Times are measured from before the beginning of the hold. */
    private void nobodyHadItBefore(Duration minimum, long began) {
        assertThat(since(began)).isGreaterThanOrEqualTo(minimum);
    }

    @Test
    void aReleaseBeforeTheMinimumHoldKeepsTheLockTaken() {
        Peer peer = peer();
        long began = fixture.time().nanos();
        LockLease lease = peer.take(name, atLeast(0.6));
        CompletionStage<LockLease> local = peer.lock(name, atLeast(0.6)).acquireAsync();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(lease.isHeld()).isFalse();
        assertThat(isDone(lease.whenLost())).isFalse();
        LockLease next = await(local);
        nobodyHadItBefore(leases(0.6), began);
        assertThat(next.fencingToken()).isGreaterThan(lease.fencingToken());
        next.close();
    }

    @Test
    void aWaiterOfAnotherClientFollowsAfterTheMinimumHold() {
        Peer holder = peer();
        Peer other = peer();
        long began = fixture.time().nanos();
        LockLease lease = holder.take(name, atLeast(0.6));
        CompletionStage<LockLease> waiter = other.lock(name, lasting()).acquireAsync();
        fixture.passes(leases(0.05));
        lease.close();
        assertThat(await(waiter).isHeld()).isTrue();
        nobodyHadItBefore(leases(0.6), began);
        inTime(leases(1.6), began);
    }

    @Test
    void aHoldLongerThanTheMinimumEndsWithItsRelease() {
        LockLease lease = peer().take(name, atLeast(0.2));
        fixture.during(leases(0.3), "it is held", lease::isHeld);
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        peer().take(name, lasting()).close();
    }

    @Test
    void aMinimumHoldLongerThanTheLeaseOutlivesACrashedHolder() {
        Peer dying = peer();
        long began = fixture.time().nanos();
        dying.take(name, renewed().withMinimumHold(leases(1.6)));
        dying.vanish();
        await(peer().lock(name, lasting()).acquireAsync()).close();
        nobodyHadItBefore(leases(1.6), began);
    }

    @Test
    void aDelayedReleaseDoesNotExtendTheMinimumHold() {
        Peer peer = peer(settings -> settings.patience(leases(5)));
        long began = fixture.time().nanos();
        LockLease lease = peer.take(name, renewed().withMinimumHold(leases(0.6)));
        peer.wire().fault(Fault.LOST_REQUEST);
        CompletionStage<ReleaseOutcome> released = lease.releaseAsync();
        fixture.passes(leases(0.3));
        peer.wire().fault(Fault.NONE);
        assertThat(await(released)).isEqualTo(ReleaseOutcome.RELEASED);
        await(peer().lock(name, lasting()).acquireAsync()).close();
        nobodyHadItBefore(leases(0.6), began);
        inTime(leases(0.85), began);
    }

    @Test
    void aHolderMaySayAtTheReleaseForHowLongTheLockStaysTaken() {
        LockLease early = peer().take(name, atLeast(20));
        assumeTrue(early instanceof EngineLease, "a permit cannot do that");
        assertThat(((EngineLease) early).releaseAfter(Duration.ZERO)).isEqualTo(ReleaseOutcome.RELEASED);
        Peer peer = peer();
        LockLease late = peer.take(name, lasting());
        CompletionStage<LockLease> local = peer.lock(name, lasting()).acquireAsync();
        long began = fixture.time().nanos();
        assertThat(((EngineLease) late).releaseAfter(leases(0.6))).isEqualTo(ReleaseOutcome.RELEASED);
        await(local).close();
        nobodyHadItBefore(leases(0.6), began);
    }
}
