package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LockListener.Arrival;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a client asks the store while it waits for a lock, and how it interprets answers and messages. */
class AcquireAttemptTest extends Scripted {

    @Test
    @DisplayName("A waiter polls every second, with the same owner id")
    void aWaiterPollsEverySecond() {
        acquire(AUTOMATIC);
        Question first = store.next("acquire");
        assertThat(first.queue()).isTrue();
        assertThat(first.lease()).isEqualTo(LEASE);
        assertThat(first.owner().claim()).isEqualTo(CLAIM);
        first.busy(5, Duration.ofSeconds(20));
        // The first poll comes sooner, since the store does not tell a new waiter what it tells the others.
        after(millis(49));
        store.nothing();
        after(millis(1));
        store.next("acquire").busy(5, Duration.ofSeconds(20));
        for (int i = 0; i < 5; i++) {
            after(millis(999));
            store.nothing();
            after(millis(1));
            Question poll = store.next("acquire");
            assertThat(poll.owner()).isEqualTo(first.owner());
            poll.busy(5, Duration.ofSeconds(20));
        }
    }

    @Test
    void aShortLeaseIsPolledThreeTimes() {
        acquire(AUTOMATIC.withDuration(millis(900)));
        Question first = store.next("acquire");
        assertThat(first.owner().claim()).isEqualTo(CLAIM);
        first.busy(5, Duration.ofSeconds(20));
        after(millis(50));
        store.next("acquire").busy(5, Duration.ofSeconds(20));
        after(millis(299));
        store.nothing();
        after(millis(1));
        store.next("acquire");
    }

    @Test
    @DisplayName("A poll follows right after the holder's lease if that ends sooner")
    void aPollComesWhenTheHoldersLeaseEnds() {
        acquire(AUTOMATIC);
        store.next("acquire").busy(5, millis(20));
        after(millis(19));
        store.nothing();
        after(millis(3));
        store.next("acquire");
    }

    @Test
    @DisplayName("A holder with no time left does not cause a busy loop")
    void aHolderWithNoTimeLeftCausesNoBusyLoop() {
        acquire(AUTOMATIC);
        for (int i = 0; i < 50; i++) {
            store.next("acquire").busy(5, Duration.ofNanos(i % 2));
            store.nothing();
            while (store.all.size() == i + 1) after(millis(1));
        }
        assertThat(Duration.ofNanos(time.elapsedNanos())).isGreaterThan(millis(50));
    }

    @Test
    @DisplayName("A caller hears of a timeout or a failure when its place in the queue is being given up, not before")
    void itsNextRequestDoesNotMeetTheEarlierOne() {
        CompletableFuture<Optional<LockLease>> timed =
                locks.lock(NAME, AUTOMATIC).tryAcquireAsync(millis(40)).toCompletableFuture();
        CompletableFuture<LockLease> next = timed.thenCompose(none -> acquire(AUTOMATIC));
        store.next("acquire").busy(5, LEASE);
        after(millis(40));
        store.next("leave").is(false);
        next.exceptionally(failure -> acquire(AUTOMATIC).getNow(null));
        store.next("acquire").busy(5, LEASE);
        after(millis(50));
        store.next("acquire").forbidden();
        store.next("leave");
        store.next("acquire");
    }

    @Test
    void onlyOneQuestionIsInFlight() {
        acquire(AUTOMATIC);
        acquire(AUTOMATIC);
        Question only = store.next("acquire");
        after(millis(1500));
        store.resumed();
        store.nothing();
        only.busy(1, LEASE);
        store.next("leave").is(false);
        store.next("acquire").busy(1, LEASE);
        store.nothing();
    }

    @Test
    @DisplayName("After a gap in the messages the client asks at once")
    void aGapInTheMessagesMakesItAsk() {
        acquire(AUTOMATIC);
        store.next("acquire").busy(1, LEASE);
        store.nothing();
        store.resumed();
        store.next("leave").is(false);
        store.next("acquire");
    }

    @Test
    void aLeaseCountsFromBeforeTheQuestionWasSent() {
        CompletableFuture<LockLease> stage = acquire(MANUAL);
        after(millis(700));
        store.next("acquire").granted(8);
        assertThat(got(stage).remaining()).isEqualTo(certain(LEASE, millis(700)));
        assertThat(got(stage).fencingToken()).isEqualTo(8 * 256);
        assertThat(arrivals).containsExactly(Arrival.FRESH);
        store.nothing();
    }

    @Test
    @DisplayName("A name that is reserved for the short claim only is used when the store has granted the full lease")
    void aShortClaimIsConfirmedBeforeTheNameIsUsed() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.busy(5, LEASE);
        store.message(NAME, asked.owner(), 6);
        assertThat(stage).isNotDone();
        Question confirming = store.next("acquire");
        assertThat(confirming.owner()).isEqualTo(asked.owner());
        confirming.granted(6);
        assertThat(got(stage).remaining()).isEqualTo(certain(LEASE, Duration.ZERO));
        assertThat(arrivals).containsExactly(Arrival.MESSAGE);
    }

    @Test
    void aWaiterWhoseLinkHasBecomeSlowGetsALongerClaimAfterOneMiss() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        after(millis(80));
        asked.busy(5, LEASE);
        store.message(NAME, asked.owner(), 6);
        after(millis(80));
        store.next("acquire").busy(7, LEASE);
        Question leave = store.next("leave");
        assertThat(leave.owner()).isEqualTo(asked.owner());
        store.nothing();
        leave.is(false);
        Question again = store.next("acquire");
        assertThat(again.owner().claim()).isEqualTo(millis(160));
        again.granted(8);
        assertThat(got(stage).isHeld()).isTrue();
    }

    @Test
    void aWaiterKeepsItsClaimAfterOnePauseAndGetsALongerOneAfterTheSecondMiss() {
        acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.busy(5, LEASE);
        store.message(NAME, asked.owner(), 6);
        store.next("acquire").busy(7, LEASE);
        store.nothing();
        store.message(NAME, asked.owner(), 8);
        store.next("acquire").busy(9, LEASE);
        store.next("leave").is(false);
        assertThat(store.next("acquire").owner().claim()).isEqualTo(millis(200));
    }

    /** The late request puts the waiter first in the queue again, and pub/sub has a connection of its own. */
    @Test
    void aMissCountsWhenTheNextNotificationOvertakesTheBusyReply() {
        acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.busy(5, LEASE);
        store.message(NAME, asked.owner(), 6);
        for (int grant = 8; grant <= 10; grant += 2) {
            Question late = store.next("acquire");
            assertThat(late.owner()).isEqualTo(asked.owner());
            store.message(NAME, asked.owner(), grant);
            late.busy(grant - 1, LEASE);
        }
        store.next("leave").is(true);
        assertThat(store.next("acquire").owner().claim()).isEqualTo(millis(200));
    }

    @Test
    void aGrantThatOvertookTheFirstMissIsStillConfirmed() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.busy(5, LEASE);
        store.message(NAME, asked.owner(), 6);
        Question late = store.next("acquire");
        store.message(NAME, asked.owner(), 8);
        late.busy(7, LEASE);
        Question confirming = store.next("acquire");
        assertThat(confirming.owner()).isEqualTo(asked.owner());
        confirming.granted(8);
        assertThat(got(stage).isHeld()).isTrue();
        assertThat(arrivals).containsExactly(Arrival.MESSAGE);
    }

    @Test
    void aLateRequestThatMeetsTheNextGrantKeepsIt() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        after(millis(80));
        asked.busy(5, LEASE);
        store.message(NAME, asked.owner(), 6);
        Question late = store.next("acquire");
        after(millis(80));
        store.message(NAME, asked.owner(), 8);
        late.granted(8);
        store.nothing();
        assertThat(got(stage).isHeld()).isTrue();
    }

    @Test
    void aGrantForAShorterLeaseThanTheCallersIsRequestedAgain() {
        CompletableFuture<LockLease> brief = acquire(AUTOMATIC.withDuration(millis(500)));
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        brief.cancel(true);
        asked.granted(6);
        assertThat(stage).isNotDone();
        store.next("acquire").granted(6);
        assertThat(got(stage).remaining()).isEqualTo(certain(LEASE, Duration.ZERO));
    }

    @Test
    void aGrantWithLessThanHalfOfItsLeaseIsRequestedOnceMore() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        after(millis(20_000));
        store.next("acquire").granted(6);
        assertThat(stage).isNotDone();
        after(millis(16_000));
        store.next("acquire").granted(6);
        assertThat(got(stage).remaining()).isEqualTo(certain(LEASE, millis(16_000)));
    }

    @Test
    void aSlowGrantIsReleasedIfItCannotBeRequestedAgain() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        after(millis(16_000));
        asked.granted(5);
        store.next("acquire").turnedAway();
        assertThat(stage).isCompletedExceptionally();
        assertThat(store.next("leave").owner()).isEqualTo(asked.owner());
    }

    @Test
    void aNewOwnerIdIsNotSentAfterItsCallerHasGivenUp() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        store.next("acquire").busy(1, LEASE);
        store.resumed();
        Question leave = store.next("leave");
        stage.cancel(true);
        int sent = store.all.size();
        leave.is(false);
        assertThat(store.all).hasSize(sent);
    }

    @Test
    void severalLocksAreRequestedAgainOnlyAfterTheUnansweredRequestWasUndone() {
        locks.all("a", "b").tryAcquireAsync();
        store.next("acquireAll").unknown();
        store.next("leave").is(true);
        Question last = store.next("leave");
        store.nothing();
        last.is(true);
        store.next("acquire");
    }

    @Test
    void theNextPollsWhenTheClaimAheadEndsAlsoIfItsRequestWasInFlight() {
        acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.busy(5, LEASE);
        after(millis(50));
        store.isNext(NAME, asked.owner(), CLAIM);
        store.next("acquire").busy(5, LEASE);
        after(CLAIM.plusMillis(1));
        store.next("acquire");
    }

    @Test
    @DisplayName("The next in the queue asks when the unconfirmed claim before it ends, and else when the poll is due")
    void theNextAsksWhenTheClaimBeforeItEnds() {
        acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        store.isNext(NAME, asked.owner(), CLAIM);
        asked.busy(5, LEASE);
        after(millis(50));
        store.next("acquire").busy(5, LEASE);
        after(millis(300));
        store.isNext(NAME, new OwnerId("somebody", 9999, CLAIM), CLAIM);
        store.isNext(NAME, asked.owner(), CLAIM);
        after(CLAIM);
        store.nothing();
        after(millis(1));
        store.next("acquire").busy(5, LEASE);
        after(millis(900));
        store.isNext(NAME, asked.owner(), CLAIM);
        after(millis(100));
        store.next("acquire");
    }

    @Test
    @DisplayName("A grant message that arrives after its deadline is confirmed by the store first")
    void aLateMessageIsConfirmed() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.busy(5, LEASE);
        after(millis(1000));
        Question poll = store.next("acquire");
        after(CLAIM);
        store.message(NAME, asked.owner(), 6);
        assertThat(stage).isNotDone();
        poll.unknown();
        after(millis(100));
        store.next("acquire").granted(6);
        assertThat(got(stage).isHeld()).isTrue();
    }

    @Test
    void aReplyThatIsOlderThanTheGrantIsNoMiss() {
        acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        for (int grant = 6; grant < 10; grant++) {
            store.message(NAME, asked.owner(), grant);
            asked.busy(5, LEASE);
            asked = store.next("acquire");
            assertThat(asked.owner().claim()).isEqualTo(CLAIM);
        }
    }

    /** A release would cut a minimum hold short, and the owner may be that of a copy of this process. */
    @Test
    void aMessageToAnEndedOwnerIsIgnored() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.granted(1);
        got(stage).releaseAsync();
        store.next("leave").is(true);
        store.message(NAME, asked.owner(), 1);
        after(LEASE);
        store.nothing();
    }

    @Test
    void aDuplicateMessageIsHarmless() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.busy(5, LEASE);
        store.message(NAME, asked.owner(), 6);
        store.message(NAME, asked.owner(), 6);
        store.next("acquire").granted(6);
        store.message(NAME, asked.owner(), 6);
        store.nothing();
        assertThat(arrivals).hasSize(1);
        assertThat(got(stage).isHeld()).isTrue();
    }

    @Test
    @DisplayName("A grant whose answer arrives after the lease has ended is asked for again")
    void aGrantThatArrivesAfterItsLeaseIsNotAccepted() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC.withDuration(millis(1000)));
        Question asked = store.next("acquire");
        after(millis(990));
        asked.granted(5);
        assertThat(stage).isNotDone();
        after(millis(100));
        Question again = store.next("acquire");
        assertThat(again.owner()).isEqualTo(asked.owner());
        again.granted(7);
        assertThat(got(stage).fencingToken()).isEqualTo(7 * 256);
    }

    @Test
    void aWaitWithoutATimeoutAsksAgainAfterTheProcessWasFrozenForAWholeLease() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        after(LEASE.multipliedBy(2));
        asked.granted(5);
        assertThat(stage).isNotDone();
        store.next("acquire").granted(7);
        assertThat(got(stage).fencingToken()).isEqualTo(7 * 256);
    }

    @Test
    void aWaitWithoutATimeoutFailsIfTheSecondGrantIsTooLateAsWell() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        for (int grant = 1; grant <= 2; grant++) {
            Question asked = store.next("acquire");
            after(LEASE.multipliedBy(2));
            asked.granted(grant);
        }
        assertThat(stage).isCompletedExceptionally();
    }

    @Test
    @DisplayName("An unanswered question is repeated with the same owner id until the patience ends, and then undone")
    void anUnansweredQuestionIsRepeatedAndThenUndone() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question first = store.next("acquire");
        Question last = first;
        while (!stage.isDone()) {
            assertThat(last.owner()).isEqualTo(first.owner());
            last.unknown();
            if (stage.isDone()) break;
            while (store.all.get(store.all.size() - 1) == last) after(millis(5));
            last = store.next("acquire");
        }
        assertThat(Duration.ofNanos(time.elapsedNanos())).isBetween(PATIENCE, PATIENCE.plusMillis(300));
        assertThat(stage).isCompletedExceptionally();
        assertThat(stage.handle((lease, failure) -> failure).join()).isInstanceOf(OutcomeUnknownException.class);
        for (int i = 0; i < 3; i++) {
            Question leave = store.next("leave");
            assertThat(leave.owner()).isEqualTo(first.owner());
            leave.is(i == 1);
            after(millis(1000));
        }
        store.nothing();
        assertThat(time.pending()).isZero();
    }

    @Test
    void aQuestionThatWasNeverSentFailsAtOnceAndIsNotUndone() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        store.next("acquire").turnedAway();
        assertThat(stage).isCompletedExceptionally();
        after(PATIENCE);
        store.nothing();
        assertThat(time.pending()).isZero();
    }

    @Test
    void aQueuePlaceIsReleasedEvenIfTheNextQuestionIsNotSent() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        asked.busy(5, Duration.ofSeconds(20));
        after(millis(1000));
        store.next("acquire").turnedAway();
        assertThat(stage).isCompletedExceptionally();
        assertThat(store.next("leave").owner()).isEqualTo(asked.owner());
    }

    @Test
    void anUndoIsRepeatedUntilItIsAnswered() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        stage.cancel(true);
        for (int i = 0; i < 6; i++) {
            Question leave = store.next("leave");
            assertThat(leave.owner()).isEqualTo(asked.owner());
            if (i % 2 == 0) leave.unknown();
            else leave.refused();
            after(millis(1000));
        }
    }

    @Test
    @DisplayName("A lock that is granted after its caller gave up is released")
    void aLateGrantIsReleased() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        stage.cancel(true);
        store.next("leave").is(false);
        asked.granted(5);
        assertThat(store.next("leave").owner()).isEqualTo(asked.owner());
        acquire(AUTOMATIC);
        assertThat(store.next("acquire").owner()).isNotEqualTo(asked.owner());
    }

    @Test
    void aLateQueuePlaceIsReleased() {
        CompletableFuture<LockLease> stage = acquire(AUTOMATIC);
        Question asked = store.next("acquire");
        stage.cancel(true);
        store.next("leave").is(false);
        asked.busy(3, LEASE);
        assertThat(store.next("leave").owner()).isEqualTo(asked.owner());
    }

    @Test
    void aTryDoesNotQueueAndEndsWithTheFirstAnswer() {
        CompletableFuture<Optional<LockLease>> stage =
                locks.lock(NAME, AUTOMATIC).tryAcquireAsync().toCompletableFuture();
        Question asked = store.next("acquire");
        assertThat(asked.queue()).isFalse();
        asked.busy(5, LEASE);
        assertThat(got(stage)).isEmpty();
        after(LEASE);
        store.nothing();
        assertThat(time.pending()).isZero();
    }

    @Test
    void aWaiterBehindATryIsQueuedAfterTheTry() {
        CompletableFuture<Optional<LockLease>> first =
                locks.lock(NAME, AUTOMATIC).tryAcquireAsync().toCompletableFuture();
        CompletableFuture<LockLease> second = acquire(AUTOMATIC);
        store.next("acquire").busy(5, LEASE);
        assertThat(got(first)).isEmpty();
        Question asked = store.next("acquire");
        assertThat(asked.queue()).isTrue();
        asked.granted(6);
        assertThat(got(second).isHeld()).isTrue();
    }

    @Test
    void aTrySendsNothingWhileThisClientHoldsTheLock() {
        held(AUTOMATIC, 5);
        assertThat(locks.lock(NAME, AUTOMATIC).tryAcquire()).isEmpty();
        store.nothing();
    }

    @Test
    @DisplayName("A wait that is over leaves the store's queue")
    void aWaitThatIsOverLeavesTheQueue() {
        CompletableFuture<Optional<LockLease>> stage =
                locks.lock(NAME, AUTOMATIC).tryAcquireAsync(millis(40)).toCompletableFuture();
        Question asked = store.next("acquire");
        assertThat(asked.queue()).isTrue();
        asked.busy(5, LEASE);
        after(millis(39));
        assertThat(stage).isNotDone();
        after(millis(1));
        assertThat(got(stage)).isEmpty();
        Question leave = store.next("leave");
        assertThat(leave.owner()).isEqualTo(asked.owner());
        leave.is(false);
        after(LEASE);
        store.nothing();
    }

    @Test
    void aWaitDoesNotEndBeforeTheStoreHasAnswered() {
        CompletableFuture<Optional<LockLease>> stage =
                locks.lock(NAME, AUTOMATIC).tryAcquireAsync(millis(1)).toCompletableFuture();
        Question asked = store.next("acquire");
        after(millis(500));
        assertThat(stage).isNotDone();
        asked.granted(4);
        assertThat(got(stage)).isPresent();
    }
}
