package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Interrupts, cancelled stages and unknown outcomes leave nothing behind in the store. */
public abstract class LockCancellationContract extends Contract {

    @Test
    @DisplayName("an interrupted waiter leaves the queue and can queue again")
    void anInterruptedWaiterLeavesTheQueue() throws Exception {
        LockLease lease = peer().take(name, lasting());
        Peer other = peer();
        Call<LockLease> waiter = call(() -> other.lock(name, lasting()).acquire());
        Call<Optional<LockLease>> timed = call(() -> other.lock(name, lasting()).tryAcquire(leases(100)));
        waiter.blocks();
        timed.blocks();
        waiter.thread().interrupt();
        timed.thread().interrupt();
        assertThat(waiter.failure()).isInstanceOf(InterruptedException.class);
        assertThat(timed.failure()).isInstanceOf(InterruptedException.class);
        fixture.eventually("it has left", () -> other.wire().answered(Verb.LEAVE) >= 1);
        lease.close();
        // An orphaned queue entry would be granted the lock now.
        other.take(name, lasting()).close();
        peer().take(name, lasting()).close();
    }

    @Test
    void aSetInterruptFlagInterruptsBeforeAnythingIsSent() throws Exception {
        Peer peer = peer();
        Call<Boolean> caller = call(() -> {
            Thread.currentThread().interrupt();
            try {
                peer.lock(name, lasting()).acquire();
                return false;
            } catch (InterruptedException expected) {
                return !Thread.currentThread().isInterrupted();
            }
        });
        assertThat(caller.get()).isTrue();
        assertThat(peer.wire().calls()).isEmpty();
    }

    @Test
    @DisplayName("an uninterruptible waiter continues to wait and has its interrupt flag set on return")
    void anUninterruptibleWaiterKeepsItsInterruptFlag() throws Exception {
        LockLease lease = peer().take(name, lasting());
        Peer other = peer();
        Call<Boolean> waiter = call(() -> {
            try (LockLease got = other.lock(name, lasting()).acquireUninterruptibly()) {
                return got.isHeld() && Thread.currentThread().isInterrupted();
            } finally {
                Thread.interrupted();
            }
        });
        waiter.blocks();
        for (int i = 0; i < 3; i++) waiter.thread().interrupt();
        fixture.during(leases(0.5), "it waits on", () -> !waiter.isDone());
        lease.close();
        assertThat(waiter.get()).isTrue();
    }

    @Test
    @DisplayName("a lease is released on an interrupted thread, whose flag stays set")
    void anInterruptedThreadCanRelease() throws Exception {
        Peer peer = peer();
        Call<Boolean> caller = call(() -> {
            LockLease lease = peer.lock(name, renewed()).acquire();
            Thread.currentThread().interrupt();
            lease.renew();
            boolean released = lease.release() == ReleaseOutcome.RELEASED;
            lease.close();
            return released && Thread.interrupted();
        });
        assertThat(caller.get()).isTrue();
        peer().take(name, renewed()).close();
    }

    @Test
    void aCancelledStageLeavesTheQueue() {
        LockLease lease = peer().take(name, lasting());
        Peer other = peer();
        CompletableFuture<LockLease> first =
                other.lock(name, lasting()).acquireAsync().toCompletableFuture();
        CompletableFuture<Optional<LockLease>> second =
                other.lock(name, lasting()).tryAcquireAsync(leases(50)).toCompletableFuture();
        CompletionStage<LockLease> third = other.lock(name, lasting()).acquireAsync();
        fixture.passes(leases(0.1));
        assertThat(first.cancel(true)).isTrue();
        assertThat(second.cancel(true)).isTrue();
        lease.close();
        LockLease got = await(third);
        assertThat(got.isHeld()).isTrue();
        got.close();
        peer().take(name, lasting()).close();
    }

    @Test
    void theLastCancelledStageTakesTheClientOutOfTheQueue() {
        LockLease lease = peer().take(name, renewed());
        Peer other = peer();
        CompletableFuture<LockLease> waiter =
                other.lock(name, renewed()).acquireAsync().toCompletableFuture();
        fixture.passes(leases(0.1));
        waiter.cancel(true);
        int asked = other.wire().count(Verb.ACQUIRE);
        fixture.passes(leases(1));
        assertThat(other.wire().count(Verb.ACQUIRE)).isEqualTo(asked);
        lease.close();
        peer().take(name, renewed()).close();
    }

    @Test
    @DisplayName("a lease that arrives after its stage was cancelled is released")
    void aLeaseGrantedAfterTheCancellationIsReleased() {
        Peer peer = peer(settings -> settings.patience(leases(5)));
        peer.wire().fault(Verb.ACQUIRE, Fault.HELD_REPLY);
        CompletableFuture<LockLease> stage =
                peer.lock(name, lasting()).acquireAsync().toCompletableFuture();
        awaitFirstAnswer(peer);
        fixture.passes(leases(0.05));
        stage.cancel(true);
        peer.wire().fault(Fault.NONE);
        peer.wire().letGo();
        isFreeAfter(leases(0.1));
    }

    @Test
    @DisplayName("a request that reaches the store after its caller gave up leaves the lock free")
    void aRequestThatArrivesAfterTheCancellationLeavesTheLockFree() {
        Peer peer = peer(settings -> settings.patience(leases(0.1)));
        peer.wire().fault(Verb.ACQUIRE, Fault.HELD_REQUEST);
        CompletableFuture<LockLease> stage =
                peer.lock(name, lasting()).acquireAsync().toCompletableFuture();
        fixture.passes(leases(0.05));
        stage.cancel(true);
        fixture.passes(leases(0.05));
        peer.wire().fault(Fault.NONE);
        peer.wire().letGo();
        awaitFirstAnswer(peer);
        isFreeAfter(leases(0.1));
        Peer other = peer();
        fixture.during(leases(1.5), "it stays free", () -> {
            other.take(name, renewed()).close();
            return true;
        });
    }

    @Test
    @DisplayName("an acquisition whose outcome is unknown is undone")
    void anUnknownAcquisitionIsUndone() {
        Peer peer = peer(settings -> settings.patience(leases(0.1)));
        peer.wire().fault(Verb.ACQUIRE, Fault.LOST_REPLY);
        assertThat(failure(peer.lock(name, lasting()).tryAcquireAsync())).isInstanceOf(OutcomeUnknownException.class);
        isFreeAfter(leases(0.05));
    }

    @Test
    @DisplayName("an acquisition whose first reply was lost is one hold")
    void aRepeatedAcquisitionIsOneHold() {
        Peer peer = peer(settings -> settings.patience(leases(3)));
        peer.wire().fault(Verb.ACQUIRE, Fault.LOST_REPLY);
        CompletionStage<LockLease> stage = peer.lock(name, renewed()).acquireAsync();
        peer.wire().fault(Fault.NONE);
        LockLease lease = await(stage);
        assertThat(lease.isHeld()).isTrue();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
        peer().take(name, renewed()).close();
    }

    @Test
    @DisplayName("the undo of an acquisition is repeated until it can be sent, so no orphaned lock remains")
    void anUndoIsRepeatedUntilItIsAnswered() {
        Peer peer = peer(settings -> settings.patience(leases(0.1)));
        peer.wire().fault(Verb.ACQUIRE, Fault.LOST_REPLY);
        peer.wire().fault(Verb.LEAVE, Fault.REFUSED);
        assertThat(failure(peer.lock(name, lasting()).acquireAsync())).isInstanceOf(OutcomeUnknownException.class);
        assertThat(peer().lock(name, renewed()).tryAcquire()).isEmpty();
        peer.wire().fault(Fault.NONE);
        long began = fixture.time().nanos();
        becomesFree(name);
        assertThat(since(began)).isLessThan(leases(0.8, 20));
        assertThat(peer.wire().count(Verb.RENEW)).isZero();
    }

    /** In real time the release may take longer. A {@link #lasting()} lease does not expire while it is awaited. */
    private void isFreeAfter(Duration time) {
        fixture.passes(time);
        if (isVirtual()) peer().take(name, renewed()).close();
        else becomesFree(name);
    }

    /** How many interrupts at random moments its callers have to receive. */
    protected int interrupts() {
        return 400;
    }

    @Test
    @DisplayName("interrupts at random moments leave nothing behind")
    void randomInterruptsLeaveNothingBehind() throws Exception {
        List<Peer> peers = List.of(peer(), peer());
        AtomicBoolean over = new AtomicBoolean();
        AtomicInteger interrupted = new AtomicInteger();
        List<Call<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Peer peer = peers.get(i % 2);
            calls.add(call(() -> {
                int got = 0;
                while (got == 0 || !over.get()) {
                    try (LockLease lease = peer.lock(name, renewed()).acquire()) {
                        got++;
                        if (!lease.isHeld()) throw new AssertionError("the lease ended too early");
                    } catch (InterruptedException expected) {
                        interrupted.incrementAndGet();
                    }
                }
                Thread.interrupted();
                return got;
            }));
        }
        call(() -> interruptAtRandom(calls, interrupted, over)).get();
        for (Call<Integer> call : calls) assertThat(call.get()).isPositive();
        assertThat(interrupted.get()).isGreaterThanOrEqualTo(interrupts());
        becomesFree(name);
        int renewals =
                peers.stream().mapToInt(peer -> peer.wire().count(Verb.RENEW)).sum();
        fixture.passes(leases(2));
        assertThat(peers.stream()
                        .mapToInt(peer -> peer.wire().count(Verb.RENEW))
                        .sum())
                .isEqualTo(renewals);
    }

    private boolean interruptAtRandom(List<Call<Integer>> calls, AtomicInteger interrupted, AtomicBoolean over) {
        Random random = new Random(42);
        while (interrupted.get() < interrupts() && calls.stream().noneMatch(Call::isDone)) {
            for (int spins = random.nextInt(8_000); spins > 0; spins--) Thread.onSpinWait();
            calls.get(random.nextInt(calls.size())).thread().interrupt();
            // The callers may need this thread's carrier.
            if (Thread.currentThread().isVirtual()) Thread.yield();
        }
        return over.getAndSet(true);
    }

    @Test
    @DisplayName("stages cancelled at random moments leave nothing behind")
    void randomCancellationsLeaveNothingBehind() {
        Random random = new Random(7);
        List<Peer> peers = List.of(peer(), peer(), peer());
        List<CompletableFuture<LockLease>> stages = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            CompletableFuture<LockLease> stage = peers.get(random.nextInt(3))
                    .lock(name, renewed())
                    .acquireAsync()
                    .toCompletableFuture();
            stage.thenAccept(LockLease::releaseAsync);
            stages.add(stage);
            if (random.nextBoolean()) stages.get(random.nextInt(stages.size())).cancel(true);
        }
        fixture.eventually("all are settled", () -> stages.stream().allMatch(CompletableFuture::isDone));
        becomesFree(name);
        Peer other = peer();
        fixture.during(leases(2), "it stays free", () -> {
            other.take(name, renewed()).close();
            return true;
        });
        // A request that may still be under way is released twice more, a second apart. After that nothing is sent.
        fixture.eventually("there is quiet", () -> {
            int before = calls(peers);
            fixture.passes(Duration.ofMillis(1500));
            return calls(peers) == before;
        });
    }

    private static int calls(List<Peer> peers) {
        return peers.stream().mapToInt(peer -> peer.wire().calls().size()).sum();
    }
}
