package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whatever a plain {@code SET NX PX} lock with a watchdog survives, this lock survives. The tests use the default lease and
 * judge as an application does, from the return of {@code acquire()} to the release, without asking {@code isHeld()}.
 */
public abstract class FullLeaseContract extends Contract {

    private static final Duration GC_PAUSE = Duration.ofMillis(400);

    @ParameterizedTest
    @EnumSource
    void aWaiterThatIsPausedRightAfterItsCallHasReturnedStaysAlone(LeaseOptions.Renewal renewal) {
        LeaseOptions options = LeaseOptions.defaults().withRenewal(renewal);
        Peer paused = busyPeer();
        LockLease first = peer().take(name, options);
        staysAloneInAPause(paused, paused.lock(name, options).acquireAsync(), first);
    }

    @Test
    void theHolderOfSeveralLocksThatIsPausedRightAfterItsCallHasReturnedStaysAlone() {
        assumeTrue(subject() == Exclusive.LOCK, "only locks are acquired together");
        Peer paused = busyPeer();
        LockLease first = peer().take(name, LeaseOptions.defaults());
        CompletionStage<MultiLease> both = paused.locks().all("a-" + name, name).acquireAsync();
        staysAloneInAPause(paused, both, first);
    }

    private void staysAloneInAPause(Peer paused, CompletionStage<? extends Lease> waiting, LockLease first) {
        paused.wire().fault(Verb.RENEW, Fault.SILENT);
        fixture.passes(leases(0.002));
        first.close();
        Lease lease = await(waiting);
        paused.standStill();
        CompletionStage<LockLease> next = peer().lock(name).acquireAsync();
        fixture.during(GC_PAUSE, "the next caller waits", () -> !isDone(next));
        paused.goOn();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        await(next).close();
    }

    @Test
    void aWaiterWhoseLinkHasBecomeSlowIsServed() {
        Duration delay = Duration.ofMillis(isVirtual() ? 80 : 300);
        Peer slow = busyPeer();
        Peer near = peer();
        Peer other = peer();
        LockLease held = near.take(name, LeaseOptions.defaults());
        slow.wire().fault(Verb.ACQUIRE, Fault.HELD_REQUEST);
        CompletionStage<LockLease> waiting = slow.lock(name).acquireAsync();
        int overtaken = -1;
        // A busy machine adds pauses of its own.
        for (int most = isVirtual() ? 2 : 8; !isDone(waiting); overtaken++) {
            assertThat(overtaken).as("holds of others before the slow waiter's").isLessThan(most);
            for (int i = 0; i < 2; i++) travel(slow, delay);
            CompletionStage<LockLease> next =
                    (overtaken % 2 == 0 ? near : other).lock(name).acquireAsync();
            travel(slow, delay);
            held.close();
            while (!isDone(next) && !isDone(waiting)) travel(slow, delay);
            if (isDone(waiting)) await(waiting).close();
            held = await(next);
        }
        held.close();
    }

    private void travel(Peer slow, Duration delay) {
        fixture.passes(delay);
        slow.wire().letGoOnce();
    }

    /** A client whose store has replied often and quickly. */
    private Peer busyPeer() {
        Peer peer = peer();
        for (int i = 0; i < 60; i++)
            peer.take(name + "-other", LeaseOptions.defaults()).close();
        return peer;
    }
}
