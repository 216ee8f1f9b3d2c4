package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import dev.holdfast.lock.spi.Reply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A try may wait for a reply of the store, but not for a holder. */
class TryBehindAHolderTest extends Scripted {

    private CompletionStage<Optional<LockLease>> tryAcquire() {
        return locks.lock(NAME, AUTOMATIC).tryAcquireAsync();
    }

    /** A lease that a try has to revalidate. That of a plain lock always is. */
    private LockLease unconfirmed() {
        LockLease lease = held(MANUAL, 5);
        after(Duration.ofSeconds(2));
        return lease;
    }

    @Test
    void aReleaseEndsTheTryAndServesTheWaiter() {
        LockLease lease = unconfirmed();
        var tried = tryAcquire();
        var waiter = locks.lock(NAME).tryAcquireAsync(LEASE);
        store.next("renew");
        lease.releaseAsync();
        assertThat(got(tried)).isEmpty();
        store.next("yield").granted(6);
        assertThat(got(waiter)).isPresent();
    }

    @Test
    void afterALossTheTryDoesNotQueueBehindTheNewHolder() {
        unconfirmed();
        var tried = tryAcquire();
        store.next("renew").is(false);
        Question request = store.next("acquire");
        request.busy(6, LEASE);
        assertThat(got(tried)).isEmpty();
        assertThat(request.queue()).isFalse();
    }

    @Test
    void afterALossOneTryGetsTheFreeLockAndTheOtherEnds() {
        unconfirmed();
        var first = tryAcquire();
        var second = tryAcquire();
        store.next("renew").is(false);
        store.next("acquire").granted(6);
        assertThat(got(first)).isPresent();
        assertThat(got(second)).isEmpty();
    }

    @Test
    void oneTryGetsALockThatAnotherClientRetainedAndTheOtherEnds() {
        var first = tryAcquire();
        var second = tryAcquire();
        Question request = store.next("acquire");
        request.answer().complete(new Reply.Busy(5, LEASE, 0, true));
        store.message(NAME, request.owner(), 6);
        store.next("acquire").granted(6);
        assertThat(got(first)).isPresent();
        assertThat(got(second)).isEmpty();
    }
}
