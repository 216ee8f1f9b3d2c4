package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import dev.holdfast.lock.testing.Trampoline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** For how long calls retry while the store is down. */
class OutageTest extends Scripted {

    private final ScriptedStore down = new ScriptedStore();
    private final Locks byDefault =
            Locks.builder(down).time(time).callbacks(new Trampoline()).build();
    private final DistributedLock lock = byDefault.lock(NAME);

    /** Refuses all requests until the call has ended, and returns the whole seconds that this took. */
    private long secondsUntilEnd(ScriptedStore refusing, CompletionStage<?> call) {
        long began = time.elapsedNanos();
        for (int step = 0; step < 2000 && !call.toCompletableFuture().isDone(); step++) {
            List.copyOf(refusing.all).forEach(Question::refused);
            if (!call.toCompletableFuture().isDone()) after(millis(100));
        }
        assertThat(call.toCompletableFuture()).isDone();
        return Duration.ofNanos(time.elapsedNanos() - began).toSeconds();
    }

    @Test
    void aLoneCallRetriesForThePatienceWhetherItWaitsOrNot() {
        assertThat(secondsUntilEnd(down, lock.acquireAsync())).isEqualTo(10);
        after(LEASE);
        assertThat(secondsUntilEnd(down, lock.tryAcquireAsync())).isEqualTo(10);
        after(LEASE);
        assertThat(secondsUntilEnd(down, byDefault.all("a", "b").tryAcquireAsync()))
                .isEqualTo(10);
    }

    @Test
    void aCallWithItsOwnTimeoutEndsThen() {
        assertThat(secondsUntilEnd(down, lock.tryAcquireAsync(Duration.ofSeconds(3))))
                .isEqualTo(3);
    }

    @Test
    void aQueuedCallerWaitsForALeaseOrUntilItsOwnTimeout() {
        var untimed = lock.acquireAsync();
        var timed = lock.tryAcquireAsync(Duration.ofSeconds(70));
        down.next("acquire").busy(1, LEASE);
        assertThat(secondsUntilEnd(down, untimed)).isEqualTo(30);
        assertThat(secondsUntilEnd(down, timed)).isBetween(39L, 40L);
        assertThat(timed.toCompletableFuture()).isCompletedExceptionally();
    }

    @Test
    void aPatienceThatWasSetEndsTheWaitOfAQueuedCallerToo() {
        var waiting = acquire(AUTOMATIC);
        store.next("acquire").busy(1, LEASE);
        assertThat(secondsUntilEnd(store, waiting)).isEqualTo(PATIENCE.toSeconds());
    }

    @Test
    void aCallThatComesLateInAnOutageHasItsWholePatience() {
        lock.acquireAsync();
        secondsUntilEnd(down, lock.tryAcquireAsync(Duration.ofSeconds(8)));
        assertThat(secondsUntilEnd(down, lock.tryAcquireAsync())).isEqualTo(10);
    }

    /** Another node's run may have ended by then. */
    @Test
    void aTryForAJobIsNotRetriedBeyondItsMinimumHold() {
        var job = lock.withOptions(AUTOMATIC.withMinimumHold(Duration.ofSeconds(4)));
        assertThat(secondsUntilEnd(down, job.tryAcquireAsync())).isEqualTo(2);
    }

    @Test
    void aReleaseDoesNotWaitForAsLongAsTheCallersBehindIt() {
        var holding = lock.acquireAsync();
        down.next("acquire").granted(5);
        LockLease lease = got(holding);
        var next = lock.acquireAsync();
        after(millis(100));
        var released = lease.releaseAsync();
        assertThat(secondsUntilEnd(down, released)).isEqualTo(10);
        assertThat(got(released)).isEqualTo(ReleaseOutcome.UNKNOWN);
        assertThat(next.toCompletableFuture()).isNotDone();
    }

    @Test
    void aWaiterThatFailedIsRemovedAlsoAfterALongOutage() {
        var waiting = lock.acquireAsync();
        down.next("acquire").busy(1, LEASE);
        secondsUntilEnd(down, waiting);
        secondsUntilEnd(down, byDefault.lock("other").tryAcquireAsync());
        for (int step = 0; step < 240; step++) {
            List.copyOf(down.all).forEach(Question::refused);
            after(millis(500));
        }
        assertThat(down.all.get(down.all.size() - 1))
                .extracting(Question::verb, Question::name)
                .containsExactly("leave", NAME);
    }
}
