package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.MultiLock;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Several locks held together: all or none, acquired in one step if they are free, and without deadlocks if they are
 * not.
 */
public abstract class MultiLockContract extends Contract {

    private MultiLock all(Peer peer, LeaseOptions options, String... suffixes) {
        return peer.locks()
                .all(List.of(suffixes).stream().map(suffix -> name + suffix).toList())
                .withOptions(options);
    }

    private void isFree(String suffix) {
        becomesFree(name + suffix);
    }

    /** Otherwise it would keep others from what it cannot use. */
    @Test
    void aTryThatFailsTakesNoneOfTheLocksForAMoment() {
        fixture.takesSeveralInOneStep();
        String second = name + "-2";
        peer().take(second, lasting());
        Peer other = peer();
        assertThat(await(other.locks()
                        .all(List.of(name, second))
                        .withOptions(lasting())
                        .tryAcquireAsync()))
                .isEmpty();
        assertThat(other.wire().count(Verb.ACQUIRE)).isZero();
    }

    @Test
    void allAreHeldAndReleasedTogether() throws Exception {
        MultiLease lease =
                call(() -> all(peer(), renewed(), "b", "a").acquire()).get();
        assertThat(lease.leases()).extracting(LockLease::name).containsExactly(name + "a", name + "b");
        assertThat(lease.isHeld()).isTrue();
        assertThat(lease.remaining()).isPositive().isLessThan(fixture.lease());
        assertThat(lease.lease(name + "b").fencingToken()).isPositive();
        Peer other = peer();
        for (String suffix : List.of("a", "b"))
            assertThat(other.lock(name + suffix, renewed()).tryAcquire()).isEmpty();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        assertThat(lease.isHeld()).isFalse();
        isFree("a");
        isFree("b");
    }

    @Test
    void freeLocksAreAcquiredInOneStep() throws Exception {
        fixture.takesSeveralInOneStep();
        Peer peer = peer();
        MultiLease lease =
                call(() -> all(peer, lasting(), "a", "b", "c").acquire()).get();
        assertThat(peer.wire().count(Verb.ACQUIRE_ALL)).isEqualTo(1);
        assertThat(peer.wire().count(Verb.ACQUIRE)).isZero();
        lease.close();
        isFree("c");
    }

    private MultiLock many(Peer peer, int count) {
        return peer.locks()
                .all(IntStream.range(1000, 1000 + count).mapToObj(i -> name + i).toList())
                .withOptions(lasting());
    }

    @Test
    void manyLocksAreTakenAHundredAtATime() {
        fixture.takesSeveralInOneStep();
        Peer peer = peer();
        MultiLease lease = await(many(peer, 250).acquireAsync());
        assertThat(lease.leases()).hasSize(250);
        assertThat(peer.wire().count(Verb.ACQUIRE_ALL)).isEqualTo(3);
        assertThat(peer.wire().count(Verb.ACQUIRE)).isZero();
        lease.close();
        isFree("1249");
    }

    @Test
    void aTryForManyLocksKeepsNoneIfOneOfTheLastIsBusy() {
        peer().take(name + "1249", lasting());
        assertThat(await(many(peer(), 250).tryAcquireAsync())).isEmpty();
        isFree("1000");
        isFree("1150");
    }

    @Test
    void tooManyLocksAreRefusedAtOnce() {
        Peer peer = peer();
        assertThatThrownBy(() -> many(peer, 100_001))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("100000 at most, not 100001");
    }

    @Test
    void leasesTakenInOneStepAreRenewedAndHandedOver() {
        Peer peer = peer();
        MultiLease lease = await(all(peer, renewed(), "a", "b").acquireAsync());
        CompletionStage<LockLease> next = peer.lock(name + "a", renewed()).acquireAsync();
        fixture.during(leases(2), "both are held", lease::isHeld);
        assertThat(isDone(next)).isFalse();
        lease.close();
        assertThat(await(next).fencingToken())
                .isGreaterThan(lease.lease(name + "a").fencingToken());
    }

    @Test
    void aTryThatFailsTakesNothing() throws Exception {
        LockLease busy = peer().take(name + "b", lasting());
        Peer peer = peer();
        assertThat(call(() -> all(peer, lasting(), "a", "b", "c").tryAcquire()).get())
                .isEmpty();
        assertThat(await(all(peer, lasting(), "a", "b", "c").tryAcquireAsync())).isEmpty();
        isFree("a");
        isFree("c");
        assertThat(busy.isHeld()).isTrue();
    }

    @Test
    void aWaitThatTimesOutReleasesWhatItHeld() {
        LockLease busy = peer().take(name + "b", lasting());
        assertThat(await(all(peer(), lasting(), "a", "b").tryAcquireAsync(leases(0.3))))
                .isEmpty();
        isFree("a");
        assertThat(busy.isHeld()).isTrue();
    }

    @Test
    void aWaitThatTimesOutKeepsNothingForAMinimumHold() {
        LockLease busy = peer().take(name + "b", lasting());
        assertThat(await(all(peer(), lasting().withMinimumHold(leases(200)), "a", "b")
                        .tryAcquireAsync(leases(0.3))))
                .isEmpty();
        isFree("a");
        assertThat(busy.isHeld()).isTrue();
    }

    @Test
    void aWaitEndsWhenAllLocksAreHeld() {
        LockLease a = peer().take(name + "a", lasting());
        LockLease b = peer().take(name + "b", lasting());
        CompletionStage<MultiLease> waiting = all(peer(), lasting(), "a", "b").acquireAsync();
        fixture.passes(leases(0.2));
        a.close();
        fixture.passes(leases(0.2));
        assertThat(isDone(waiting)).isFalse();
        b.close();
        assertThat(await(waiting).isHeld()).isTrue();
    }

    @Test
    void manualLeasesAreRenewedWhenTheLastOneIsAcquired() {
        LockLease b = peer().take(name + "b", renewed());
        LeaseOptions options = manual().withDuration(leases(1, 2));
        CompletionStage<MultiLease> waiting = all(peer(), options, "a", "b").acquireAsync();
        fixture.passes(leases(0.6, 0.8));
        b.close();
        assertThat(await(waiting).remaining()).isGreaterThan(leases(0.7, 1.3));
    }

    @Test
    @DisplayName("Callers that list the names in any order never wait for each other in a cycle")
    void noOrderOfNamesCausesADeadlock() {
        List<Peer> peers = List.of(peer(), peer(), peer());
        List<String[]> orders = List.of(
                new String[] {"a", "b", "c"}, new String[] {"c", "b", "a"}, new String[] {"b", "c"}, new String[] {
                    "c", "a"
                });
        AtomicInteger inside = new AtomicInteger();
        List<CompletableFuture<?>> done = new ArrayList<>();
        for (int i = 0; i < 48; i++) {
            CompletionStage<?> one = all(peers.get(i % 3), lasting(), orders.get(i % 4))
                    .acquireAsync()
                    .thenCompose(lease -> {
                        assertThat(inside.incrementAndGet()).isEqualTo(1);
                        inside.decrementAndGet();
                        return lease.releaseAsync();
                    });
            done.add(one.toCompletableFuture());
        }
        done.forEach(this::await);
    }

    @Test
    void aCancelledWaitLeavesNothingBehind() {
        LockLease b = peer().take(name + "b", lasting());
        CompletableFuture<MultiLease> waiting =
                all(peer(), lasting(), "a", "b").acquireAsync().toCompletableFuture();
        fixture.passes(leases(0.1));
        waiting.cancel(true);
        isFree("a");
        b.close();
        isFree("b");
    }

    @Test
    void anInterruptedWaitLeavesNothingBehind() throws Exception {
        LockLease b = peer().take(name + "b", lasting());
        Peer peer = peer();
        Call<MultiLease> waiting = call(() -> all(peer, lasting(), "a", "b").acquire());
        fixture.passes(leases(0.1));
        waiting.thread().interrupt();
        assertThat(waiting.failure()).isInstanceOf(InterruptedException.class);
        isFree("a");
        b.close();
        isFree("b");
    }

    @Test
    @DisplayName(
            "A thread is interrupted for the loss of a lease it holds, not of one acquired while it still waits for others")
    void aLossDuringTheWaitDoesNotInterrupt() throws Exception {
        LockLease b = peer().take(name + "b", renewed());
        Peer peer = peer();
        List<MultiLease> had = new ArrayList<>();
        Call<Boolean> call = call(() -> {
            MultiLease lease =
                    all(peer, manual().withInterruptOnLoss(true), "a", "b").acquire();
            boolean held = lease.isHeld();
            had.add(lease);
            try {
                new CountDownLatch(1).await();
                return false;
            } catch (InterruptedException lost) {
                return held;
            }
        });
        fixture.passes(leases(1.5));
        assertThat(call.isDone()).isFalse();
        b.close();
        assertThat(call.get()).isTrue();
        assertThat(had.get(0).isHeld()).isFalse();
    }

    @Test
    @DisplayName("a lost reply to the joint acquisition leaves nothing behind, and the wait continues")
    void aJointAcquisitionWhoseReplyIsLostIsUndone() {
        Peer peer = peer();
        peer.wire().fault(Verb.ACQUIRE_ALL, Fault.LOST_REPLY);
        MultiLease lease = await(all(peer, renewed(), "a", "b").acquireAsync());
        assertThat(lease.isHeld()).isTrue();
        lease.close();
        isFree("a");
        isFree("b");
    }

    @Test
    void aStoreWithoutJointAcquisitionsIsAskedOneByOne() {
        Peer peer = peer();
        peer.wire().fault(Verb.ACQUIRE_ALL, Fault.FORBIDDEN);
        await(all(peer, renewed(), "a", "b").acquireAsync()).close();
        assertThat(peer.wire().count(Verb.ACQUIRE)).isEqualTo(2);
    }

    @Test
    void theLossOfOneIsReported() {
        Peer peer = peer();
        LeaseOptions options = manual().withDuration(leases(1, 2));
        MultiLease lease = await(all(peer, options, "a", "b").acquireAsync());
        CompletionStage<LossCause> lost = lease.whenLost();
        lease.lease(name + "a").renew();
        fixture.passes(leases(0.5, 1));
        lease.lease(name + "a").renew();
        assertThat(await(lost)).isEqualTo(LossCause.EXPIRED);
        assertThat(lease.isHeld()).isFalse();
        assertThat(lease.lease(name + "a").isHeld()).isTrue();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.EXPIRED);
        isFree("a");
    }

    @Test
    void repeatsCountOnceAndOneNameIsALock() {
        Peer peer = peer();
        MultiLease lease = await(all(peer, lasting(), "a", "a").acquireAsync());
        assertThat(lease.leases()).hasSize(1);
        lease.close();
        assertThat(peer.wire().count(Verb.ACQUIRE_ALL)).isZero();
    }

    @Test
    void badNamesAreRefused() {
        Peer peer = peer();
        assertThatThrownBy(() -> peer.locks().all())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("names");
        assertThatThrownBy(() -> peer.locks().all("a", " "))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("names");
        assertThatThrownBy(() -> peer.locks().all("a", null)).isInstanceOf(NullPointerException.class);
        MultiLease lease = await(all(peer, lasting(), "a", "b").acquireAsync());
        assertThatThrownBy(() -> lease.lease("x"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("x");
    }
}
