package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Callers that wait for a limited time, beside others that wait for ever. */
class ImpatienceTest extends Scripted {

    private CompletableFuture<Optional<LockLease>> tryFor(Duration wait) {
        return locks.lock(NAME, AUTOMATIC).tryAcquireAsync(wait).toCompletableFuture();
    }

    private CompletableFuture<Optional<LockLease>> tryNow() {
        return locks.lock(NAME, AUTOMATIC).tryAcquireAsync().toCompletableFuture();
    }

    @Test
    @DisplayName("A future that a timeout has completed leaves the queue, or releases its lease")
    void aFutureCompletedFromOutsideKeepsNothing() {
        CompletableFuture<LockLease> waiting = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        // As orTimeout does, but on this thread: a caller that joins the future may be woken before the lease is
        // released.
        waiting.completeExceptionally(new TimeoutException());
        assertThat(store.next("leave").owner()).isEqualTo(asked.owner());
        asked.granted(5);
        assertThat(store.next("leave").owner())
                .as("the answer that came after the leave")
                .isEqualTo(asked.owner());
        CompletableFuture<LockLease> byHand = acquire(AUTOMATIC);
        Question another = store.next("acquire");
        byHand.completeExceptionally(new IllegalStateException("changed my mind"));
        assertThat(store.next("leave").owner()).isEqualTo(another.owner());
        after(LEASE);
        assertThat(store.all).noneMatch(question -> question.verb().equals("renew"));
    }

    @Test
    void aTimedOutCallerDoesNotWaitForALocalHolder() {
        CompletableFuture<LockLease> first = acquire(AUTOMATIC);
        CompletableFuture<Optional<LockLease>> second = tryFor(millis(50));
        after(millis(100));
        assertThat(second).isNotDone();
        store.next("acquire").granted(5);
        assertThat(got(first).isHeld()).isTrue();
        assertThat(got(second)).isEmpty();
    }

    @Test
    @DisplayName("A call that does not wait still waits for the store's first answer, and is not refused before it")
    void aTryBesideAnAttemptIsRefusedOnlyIfTheStoreAnsweredBusy() {
        acquire(AUTOMATIC);
        CompletableFuture<Optional<LockLease>> attempt = tryNow();
        assertThat(attempt).isNotDone();
        store.next("acquire").refused();
        assertThat(attempt).isNotDone();
        CompletableFuture<Optional<LockLease>> another = tryNow();
        after(millis(20));
        store.next("acquire").busy(5, LEASE);
        assertThat(got(attempt)).isEmpty();
        assertThat(got(another)).isEmpty();
        assertThat(got(tryNow())).isEmpty();
    }

    @Test
    void aWaitEndsInTimeEvenWhileTheStoreFails() {
        CompletableFuture<Optional<LockLease>> attempt = tryFor(millis(100));
        store.next("acquire").refused();
        after(millis(99));
        assertThat(attempt).isNotDone();
        after(millis(1));
        assertThatThrownBy(attempt::join).hasCauseInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void twoClientsOfOneBuilderAreTwoClients() {
        ScriptedStore other = new ScriptedStore();
        // close() waits for the retry timeout in real time, because this store answers no release.
        Locks.Builder builder = Locks.builder(other).time(time).patience(Duration.ofMillis(100));
        try (Locks one = builder.build();
                Locks two = builder.build()) {
            one.lock(NAME).acquireAsync();
            two.lock(NAME).acquireAsync();
            Question first = other.next("acquire");
            Question second = other.next("acquire");
            assertThat(first.owner()).isNotEqualTo(second.owner());
            first.refused();
            second.refused();
        }
    }
}
