package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Waiters that crashed do not block others that could acquire. */
public abstract class DeadWaiterContract extends PermitContract {

    final void hasAsked(Peer peer) {
        awaitFirstAnswer(peer);
        fixture.passes(leases(0.02));
    }

    @Test
    @DisplayName("a writer that crashed while it waited for readers keeps no further reader out")
    void aCrashedWaitingWriterBlocksNoReader() {
        LockLease reading =
                await(peer().readWriteLock(name, renewed()).readLock().acquireAsync());
        Peer dying = peer();
        dying.readWriteLock(name, renewed()).writeLock().acquireAsync();
        hasAsked(dying);
        dying.die();
        CompletionStage<LockLease> next =
                peer().readWriteLock(name, renewed()).readLock().acquireAsync();
        assertThat(await(next).isHeld()).isTrue();
        assertThat(reading.isHeld()).isTrue();
    }

    @Test
    @DisplayName("a waiter for many permits that crashed keeps no smaller request out")
    void aCrashedLargeRequestBlocksNoSmallOne() {
        var held = take(peer(), 2, 4);
        Peer dying = peer();
        queue(dying, 3, 4);
        hasAsked(dying);
        dying.die();
        assertThat(await(queue(peer(), 2, 4)).isHeld()).isTrue();
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    @DisplayName("several locks are acquired in one attempt though the waiters of one of them have crashed")
    protected void severalLocksPassOverTheDead() throws Exception {
        fixture.takesSeveralInOneStep();
        fixture.seesWhoListens();
        Peer holder = peer();
        holder.take(name, manual());
        Peer waiting = peer();
        waiting.lock(name, renewed()).acquireAsync();
        hasAsked(waiting);
        waiting.die();
        holder.die();
        fixture.passes(leases(1.5));
        assertThat(peer().locks().all(name, name + "-other").tryAcquire()).isPresent();
    }

    @Test
    @DisplayName(
            "a writer or a large request whose process stands still, with its connections open, blocks nobody for long")
    protected void aWaiterThatStandsStillBlocksNobodyForLong() {
        LockLease reading =
                await(peer().readWriteLock(name, lasting()).readLock().acquireAsync());
        var held = take(peer(), 2, 4);
        Peer still = peer();
        CompletionStage<LockLease> writing =
                still.readWriteLock(name, lasting()).writeLock().acquireAsync();
        queue(still, 3, 4);
        hasAsked(still);
        still.standStill();
        CompletionStage<LockLease> next =
                peer().readWriteLock(name, lasting()).readLock().acquireAsync();
        var small = queue(peer(), 2, 4);
        fixture.passes(Duration.ofSeconds(9));
        assertThat(await(next).isHeld()).isTrue();
        assertThat(await(small).isHeld()).isTrue();
        still.goOn();
        await(next).close();
        reading.close();
        assertThat(await(writing).isHeld()).as("it waits again when it goes on").isTrue();
        held.close();
    }
}
