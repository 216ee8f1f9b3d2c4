package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What a client does as soon as its connections are back: the server may be another one, and the process a copy of another
 * one.
 */
public abstract class ReconnectContract extends Contract {

    /** So long that only the reconnect can be the reason for what happens. */
    private LeaseOptions longManual() {
        return manual().withDuration(leases(40));
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("a lease that the server does not know any more is lost at once, also one that is renewed by hand")
    void aLeaseThatTheServerDoesNotKnowIsLostAtOnce(Exclusive exclusive) {
        Peer holder = peer();
        LockLease lease = take(holder, exclusive);
        // A grant that a promoted replica has not heard of is gone without a message, too.
        holder.wire().deaf(true);
        await(peer().locks().inspector().forceReleaseAsync(exclusive.kind, name, "anna"));
        LockLease next = take(peer(), exclusive);
        assertThat(lease.isHeld()).isTrue();
        holder.wire().deaf(false);
        holder.wire().resumed();
        assertThat(await(lease.whenLost())).isEqualTo(LossCause.REFUSED);
        assertThat(next.isHeld()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("a lease goes on after each of several gaps, and can be renewed and released")
    void aLeaseGoesOnAfterAGap(Exclusive exclusive) {
        Peer holder = peer();
        LockLease lease = take(holder, exclusive);
        for (int i = 0; i < 3; i++) {
            holder.wire().resumed();
            fixture.passes(leases(0.1));
            lease.renew();
        }
        assertThat(exclusive.of(peer().locks(), name).tryAcquire()).isEmpty();
        assertThat(lease.isHeld()).isTrue();
        lease.close();
        assertThat(exclusive.of(peer().locks(), name).tryAcquire()).isPresent();
    }

    /** As of a function that is started from a snapshot of its memory, or of a virtual machine that was cloned. */
    @ParameterizedTest
    @EnumSource
    void aCloneLosesTheLeaseAndLeavesItToTheOriginal(Exclusive exclusive) {
        Peer original = copied();
        Peer clone = copied();
        // Both have the same memory: the same client id, and the same lease under the same owner id.
        LockLease kept = take(original, exclusive);
        LockLease inherited = take(clone, exclusive);
        clone.clock().jumpWall(Duration.ofSeconds(10));
        clone.wire().reconnected();
        assertThat(await(inherited.whenLost())).isEqualTo(LossCause.EXPIRED);
        assertThat(inherited.release()).isEqualTo(ReleaseOutcome.EXPIRED);
        fixture.passes(leases(0.1));
        assertThat(exclusive.of(clone.locks(), name).tryAcquire()).isEmpty();
        assertThat(kept.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("of two copies that wait under the same id, one gets the lock at a time")
    void copiesThatWaitAreServedOneAfterTheOther(Exclusive exclusive) {
        LockLease held = take(peer(), exclusive);
        Peer one = copied();
        Peer two = copied();
        List<CompletionStage<LockLease>> waiting = Stream.of(one, two)
                .map(each -> exclusive
                        .of(each.locks(), name)
                        .withOptions(longManual())
                        .acquireAsync())
                .toList();
        fixture.passes(leases(0.1));
        one.wire().resumed();
        two.wire().resumed();
        fixture.passes(leases(0.1));
        held.close();
        fixture.eventually("one of them holds", () -> waiting.stream().anyMatch(Contract::isDone));
        fixture.during(
                leases(1),
                "the other waits",
                () -> waiting.stream().filter(Contract::isDone).count() == 1);
        LockLease first =
                await(waiting.stream().filter(Contract::isDone).findFirst().orElseThrow());
        first.close();
        assertThat(waiting.stream()
                        .map(this::await)
                        .map(LockLease::fencingToken)
                        .distinct())
                .hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void aTryThatIsInFlightDuringAReconnectDoesNotFindTheNameTakenByItself(Exclusive exclusive) {
        Peer peer = peer();
        peer.wire().fault(Verb.ACQUIRE, Fault.HELD_REPLY);
        CompletionStage<Optional<LockLease>> tried =
                exclusive.of(peer.locks(), name).tryAcquireAsync();
        peer.wire().fault(Verb.ACQUIRE, Fault.NONE);
        peer.wire().fault(Verb.LEAVE, Fault.HELD_REQUEST);
        peer.wire().resumed();
        fixture.eventually("the try ends", () -> {
            peer.wire().letGo();
            return isDone(tried);
        });
        assertThat(await(tried)).isPresent();
    }

    @Test
    void aRetainedLockThatIsBeingRevalidatedIsNotTakenByItself() {
        Peer peer = peer();
        LeaseOptions retained = LeaseOptions.defaults().withRetention(Duration.ofSeconds(20));
        peer.take(name, retained).close();
        peer.wire().fault(Verb.RENEW, Fault.DONE_IN_SILENCE);
        peer.wire().resumed();
        assertThat(await(peer.lock(name, longManual()).tryAcquireAsync())).isPresent();
    }

    /** So a promoted replica knows the lease, however many reconnects it has missed. */
    @ParameterizedTest
    @EnumSource
    void aLeaseKeepsItsOwnerId(Exclusive exclusive) {
        Peer holder = peer();
        LockLease lease = take(holder, exclusive);
        OwnerId first = holderIn(fixture.store(), exclusive.kind);
        holder.wire().reconnected();
        lease.renew();
        assertThat(holderIn(fixture.store(), exclusive.kind)).isEqualTo(first);
    }

    private OwnerId holderIn(LeaseStore store, Kind kind) {
        return await(store.inspector().inspect(kind, name)).holders().get(0).owner();
    }

    private Peer copied() {
        return peer(settings -> EngineAccess.withClientId(settings, name, Randomness.secure(fixture.time())::nextLong));
    }

    private LockLease take(Peer peer, Exclusive exclusive) {
        return exclusive
                .of(peer.locks(), name)
                .withOptions(longManual())
                .tryAcquire()
                .orElseThrow(() -> new AssertionError(name + " is not free"));
    }
}
