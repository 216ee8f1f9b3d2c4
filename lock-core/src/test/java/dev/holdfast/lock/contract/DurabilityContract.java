package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A grant is returned when two replicas have confirmed it; otherwise nothing is held. */
public abstract class DurabilityContract extends PermitContract {

    private static final int ALL = 2;

    private LeaseOptions durable() {
        return renewed().withDurability(copies(ALL, leases(0.2)));
    }

    /** How durable the replicas have to be: in memory, unless a binding says otherwise. */
    protected Durability copies(int replicas, Duration timeout) {
        return Durability.replicas(replicas, timeout);
    }

    private static int secured(Peer peer) {
        return peer.wire().count(Verb.SECURE);
    }

    /** Like {@link #failure}, but a grant is an error of the test. */
    private Throwable notGranted(CompletionStage<?> acquisition) {
        try {
            return failure(acquisition);
        } catch (CompletionException granted) {
            throw new AssertionError("it was granted", granted);
        }
    }

    private void failsWith(int replicas, CompletionStage<?> acquisition) {
        assertThat(notGranted(acquisition)).isInstanceOfSatisfying(DurabilityException.class, failure -> {
            assertThat(failure.replicas()).isEqualTo(replicas);
            assertThat(failure.wanted()).isEqualTo(ALL);
            assertThat(failure.name()).startsWith(name);
        });
    }

    @Test
    void aReplicatedGrantIsHeldAfterOneWait() {
        Peer peer = peer();
        LockLease lease = await(peer.lock(name, durable()).acquireAsync());
        assertThat(lease.isHeld()).isTrue();
        assertThat(lease.remaining()).isGreaterThan(leases(0.5));
        fixture.passes(leases(1.5));
        assertThat(lease.isHeld()).isTrue();
        lease.release();
        assertThat(secured(peer)).as("renewals and the release wait for nobody").isEqualTo(1);
        becomesFree(name);
    }

    @Test
    @DisplayName(
            "a grant that too few replicas confirm is released: nobody holds, and the next caller finds the lock free")
    void aGrantOnTooFewReplicasIsReleased() {
        fixture.confirming(1);
        Peer peer = peer();
        Peer other = peer();
        failsWith(1, peer.lock(name, durable()).acquireAsync());
        other.take(name, lasting()).close();
        failsWith(1, peer.lock(name, durable()).tryAcquireAsync());
        other.take(name, lasting()).close();
        fixture.confirming(ALL);
        assertThat(await(peer.lock(name, durable()).acquireAsync()).isHeld()).isTrue();
    }

    @Test
    @DisplayName("many grants that no replica confirms leave everything free")
    void manyUnconfirmedGrantsLeaveEverythingFree() {
        fixture.confirming(0);
        List<CompletionStage<?>> storm = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Peer peer = peer();
            for (int which = 0; which < 5; which++) {
                storm.add(peer.lock(name + which, durable()).acquireAsync());
                storm.add(peer.semaphore(name + which, 2, durable()).acquireAsync(2));
                storm.add(
                        peer.readWriteLock(name + which, durable()).writeLock().acquireAsync());
            }
        }
        for (CompletionStage<?> each : storm) assertThat(notGranted(each)).isInstanceOf(DurabilityException.class);
        for (int which = 0; which < 5; which++) becomesFree(name + which);
        fixture.confirming(ALL);
        Peer next = peer();
        for (int which = 0; which < 5; which++) {
            await(next.lock(name + which, durable()).acquireAsync());
            await(next.semaphore(name + which, 2, durable()).acquireAsync(2));
            await(next.readWriteLock(name + which, durable()).writeLock().acquireAsync());
        }
    }

    @Test
    void aGrantByMessageWaitsForReplicasToo() {
        LockLease held = peer().take(name, lasting());
        Peer waiting = peer();
        CompletionStage<LockLease> next = waiting.lock(name, durable()).acquireAsync();
        fixture.eventually("it waits", () -> waiting.wire().count(Verb.ACQUIRE) > 0);
        fixture.passes(leases(0.05));
        held.release();
        assertThat(await(next).isHeld()).isTrue();
        assertThat(secured(waiting)).isEqualTo(1);
        await(next).release();
        fixture.confirming(0);
        LockLease again = peer().take(name, lasting());
        CompletionStage<LockLease> last = waiting.lock(name, durable()).acquireAsync();
        fixture.passes(leases(0.05));
        again.release();
        failsWith(0, last);
        becomesFree(name);
    }

    @Test
    void handOversWithinAClientWaitForReplicasOnce() {
        Peer peer = peer();
        LockLease first = await(peer.lock(name, durable()).acquireAsync());
        CompletionStage<LockLease> second = peer.lock(name, durable()).acquireAsync();
        first.release();
        LockLease passedOn = await(second);
        boolean handedOver = passedOn.fencingToken() == first.fencingToken() + 1;
        assertThat(secured(peer)).isEqualTo(handedOver ? 1 : 2);
        if (isVirtual()) assertThat(handedOver).isTrue();
    }

    @Test
    void permitsAndReadersWaitForReplicas() {
        Peer peer = peer();
        assertThat(await(peer.semaphore(name, 3, durable()).acquireAsync(2)).isHeld())
                .isTrue();
        assertThat(await(peer.readWriteLock(name, durable()).readLock().acquireAsync())
                        .isHeld())
                .isTrue();
        assertThat(secured(peer)).isEqualTo(2);
        fixture.confirming(1);
        Peer other = peer();
        failsWith(1, other.semaphore(name, 3, durable()).acquireAsync(1));
        failsWith(1, other.readWriteLock(name, durable()).readLock().acquireAsync());
        assertThat(take(peer(), 1, 3).isHeld()).isTrue();
    }

    @Test
    void anUpgradeOnTooFewReplicasEndsTheHold() {
        Peer peer = peer();
        LockLease reading = await(peer.readWriteLock(name, durable()).readLock().acquireAsync());
        fixture.confirming(0);
        failsWith(0, peer.readWriteLock(name, durable()).tryUpgradeAsync(reading));
        assertThat(reading.isHeld()).isFalse();
        LockLease writing =
                await(peer().readWriteLock(name, lasting()).writeLock().acquireAsync());
        assertThat(writing.isHeld()).isTrue();
    }

    @Test
    void anUpgradeThatCannotWaitForReplicasDoesNotSayThatNothingHappened() {
        Peer peer = peer();
        LockLease reading = await(peer.readWriteLock(name, durable()).readLock().acquireAsync());
        peer.wire().fault(Verb.SECURE, Fault.FORBIDDEN);
        assertThat(notGranted(peer.readWriteLock(name, durable()).tryUpgradeAsync(reading)))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(reading.isHeld()).isFalse();
    }

    @Test
    void anUpgradeWaitsForReplicasAndADowngradeDoesNot() {
        Peer peer = peer();
        LockLease reading = await(peer.readWriteLock(name, durable()).readLock().acquireAsync());
        Optional<LockLease> writing = await(peer.readWriteLock(name, durable()).tryUpgradeAsync(reading));
        assertThat(writing).isPresent();
        assertThat(secured(peer)).isEqualTo(2);
        LockLease again = await(peer.readWriteLock(name, durable()).downgradeAsync(writing.orElseThrow()));
        assertThat(again.isHeld()).isTrue();
        assertThat(secured(peer)).isEqualTo(2);
    }

    @Test
    void severalLocksWaitForReplicasOneByOne() {
        Peer peer = peer();
        String other = name + "-other";
        MultiLease both =
                await(peer.locks().all(name, other).withOptions(durable()).acquireAsync());
        assertThat(both.isHeld()).isTrue();
        assertThat(secured(peer)).isEqualTo(2);
        both.release();
        fixture.confirming(1);
        failsWith(1, peer.locks().all(name, other).withOptions(durable()).acquireAsync());
        becomesFree(name);
        becomesFree(other);
    }

    @Test
    void aWeakerRequestGetsTheGrantThatAStrongerOneRefused() {
        fixture.confirming(0);
        Peer peer = peer();
        CompletionStage<LockLease> strict = peer.lock(name, durable()).acquireAsync();
        CompletionStage<LockLease> content = peer.lock(name, lasting()).acquireAsync();
        failsWith(0, strict);
        assertThat(await(content).isHeld()).isTrue();
    }

    @Test
    void aCallerThatCancelsWhileItWaitsForReplicasHoldsNothing() {
        fixture.confirming(0);
        Peer peer = peer();
        peer.wire().fault(Verb.SECURE, Fault.HELD_REPLY);
        CompletableFuture<LockLease> waiter =
                peer.lock(name, durable()).acquireAsync().toCompletableFuture();
        fixture.eventually("it waits for copies", () -> secured(peer) == 1);
        waiter.cancel(false);
        becomesFree(name);
        peer.wire().letGo();
        becomesFree(name);
    }

    @Test
    void aLostAnswerAboutReplicasIsRequestedAgain() {
        Peer peer = peer();
        peer.wire().fault(Verb.SECURE, Fault.LOST_REPLY);
        CompletionStage<LockLease> waiter = peer.lock(name, durable()).acquireAsync();
        fixture.eventually("it was lost", () -> secured(peer) > 0);
        peer.wire().fault(Verb.SECURE, Fault.NONE);
        assertThat(await(waiter).isHeld()).isTrue();
    }

    @Test
    void aGrantThatTheStoreLostBeforeTheWaitForReplicasIsRequestedAgain() {
        Peer peer = peer();
        peer.wire().fault(Verb.SECURE, Fault.HELD_REQUEST);
        LeaseOptions options = durable().withDuration(lasting().duration());
        CompletionStage<LockLease> next = peer.lock(name, options).acquireAsync();
        fixture.eventually("it waits for copies", () -> secured(peer) == 1);
        assertThat(await(fixture.store().leave(name, peer.wire().calls().get(0).owner())))
                .isTrue();
        LockLease other = peer().take(name, lasting());
        fixture.eventually("the lock is requested again", () -> {
            peer.wire().letGo();
            return isDone(next) || peer.wire().answered(Verb.ACQUIRE) > 1;
        });
        assertThat(isDone(next)).isFalse();
        peer.wire().fault(Verb.SECURE, Fault.NONE);
        other.close();
        assertThat(await(next).fencingToken()).isGreaterThan(other.fencingToken());
    }
}
