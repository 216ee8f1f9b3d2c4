package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * The same for a store that cannot tell which clients listen, and detects crashed waiters by their silence, which takes
 * a few seconds.
 */
public abstract class SilentWaiterContract extends DeadWaiterContract {

    /** Longer than a client may be silent. */
    private static final Duration LONG = Duration.ofSeconds(10);

    private CompletionStage<LockLease> waits(Peer peer) {
        CompletionStage<LockLease> waiter = peer.lock(name, renewed()).acquireAsync();
        hasAsked(peer);
        return waiter;
    }

    @Override
    @Test
    @DisplayName("several locks are available once the crashed waiters of one of them have had their claim")
    protected void severalLocksPassOverTheDead() {
        Peer holder = peer();
        holder.take(name, manual());
        Peer waiting = peer();
        waits(waiting);
        waiting.die();
        holder.die();
        fixture.passes(leases(1.5));
        assertThat(await(peer().locks().all(name, name + "-other").acquireAsync())
                        .isHeld())
                .isTrue();
    }

    @Test
    @DisplayName("waiters that crashed long ago are skipped together, without a claim for each")
    void crashedWaitersAreSkippedTogether() {
        LockLease held = peer().take(name, renewed());
        for (int i = 0; i < 5; i++) {
            Peer dying = peer();
            waits(dying);
            dying.die();
        }
        CompletionStage<LockLease> next = waits(peer());
        fixture.passes(LONG);
        long released = fixture.time().nanos();
        held.release();
        assertThat(await(next).isHeld()).isTrue();
        inTime(Duration.ofSeconds(1), released);
    }

    @Test
    @DisplayName("a waiter that was paused for long has lost its place, but is served later")
    void aPausedWaiterCanQueueAgain() {
        LockLease held = peer().take(name, renewed());
        Peer slow = peer();
        CompletionStage<LockLease> still = waits(slow);
        slow.clock().stall();
        CompletionStage<LockLease> next = waits(peer());
        fixture.passes(LONG);
        long released = fixture.time().nanos();
        held.release();
        LockLease overtook = await(next);
        inTime(Duration.ofSeconds(1), released);
        slow.clock().resume();
        fixture.passes(Duration.ofSeconds(2));
        assertThat(isDone(still)).isFalse();
        overtook.release();
        assertThat(await(still).isHeld()).isTrue();
    }

    @Test
    void availablePermitsCountsALivingWaiterAndForgetsACrashedOne() {
        Peer holder = peer();
        take(holder, 3, 4, renewed());
        Peer waiting = peer();
        queue(waiting, 2, 4);
        fixture.passes(LONG.multipliedBy(2));
        assertThat(semaphore(holder, 4).availablePermits()).isZero();
        waiting.die();
        fixture.passes(LONG);
        assertThat(semaphore(holder, 4).availablePermits()).isZero();
        fixture.passes(Duration.ofSeconds(2));
        assertThat(semaphore(holder, 4).availablePermits()).isOne();
    }

    @Test
    void aClockSetForwardMakesNoWaiterLookCrashed() {
        peer().take(name, renewed());
        CompletionStage<LockLease> first = waits(peer());
        fixture.passes(Duration.ofMillis(500));
        CompletionStage<LockLease> second = waits(peer());
        // The second waiter asks next, about half a second before the first.
        fixture.passes(Duration.ofMillis(700));
        fixture.moveServerClock(Duration.ofHours(1));
        await(first);
        assertThat(isDone(second)).isFalse();
    }
}
