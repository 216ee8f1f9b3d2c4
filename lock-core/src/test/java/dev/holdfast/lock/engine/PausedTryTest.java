package dev.holdfast.lock.engine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.grace.GracePolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job on two nodes whose pauses differ, in virtual time. Retention and the scripts are left to {@code RedisPausedTryTest}. */
@SuppressWarnings("FutureReturnValueIgnored") // the callbacks only count or release
class PausedTryTest extends JobOnTwoNodes {

    private static final long PAUSE = GracePolicy.DEFAULT.period().toMillis();

    PausedTryTest() {
        super(GracePolicy.DEFAULT);
    }

    // ---- the try yields

    @ParameterizedTest
    @EnumSource
    void aTryYieldsAtOnceToAJobThatIsRunning(Guard guard) {
        other.trigger(guard, 100);
        until(50);
        paused.store.promote();
        CompletableFuture<?> call = paused.trigger(guard, 100);
        until(70);
        assertThat(call).isCompleted();
        until(5000);
        assertThat(runs).containsExactly(other);
        assertThat(EngineAccess.names(paused.locks)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aTryYieldsToAJobThatCameAndWentBetweenTwoReads(Guard guard) {
        paused.store.promote();
        CompletableFuture<?> call = paused.trigger(guard, 1);
        until(300);
        other.trigger(guard, 1);
        until(600);
        assertThat(call).isCompleted();
        until(5000);
        assertThat(runs).containsExactly(other);
    }

    @ParameterizedTest
    @EnumSource
    void aTryYieldsToAJobThatCameAndWentAfterTheLastRead(Guard guard) {
        paused.store.promote();
        until(100);
        CompletableFuture<?> call = paused.trigger(guard, 1);
        until(PAUSE - 20);
        other.trigger(guard, 1);
        until(PAUSE - 1);
        assertThat(call).isNotDone();
        until(5000);
        assertThat(call).isCompleted();
        assertThat(runs).containsExactly(other);
    }

    @ParameterizedTest
    @EnumSource
    void aTryYieldsToAJobThatRanInTheOutageBeforeItsPause(Guard guard) {
        for (int i = 0; i < 100; i++)
            paused.store.failures.add(BackendUnavailableException.transientFailure("down", null));
        paused.trigger(guard, 1);
        until(100);
        other.trigger(guard, 1);
        until(500);
        paused.store.failures.clear();
        paused.store.promote();
        until(5000);
        assertThat(runs).containsExactly(other);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 10, 200, 2000})
    void twoPausedNodesRunAShortJobOnce(int betweenPauses) {
        paused.store.promote();
        until(betweenPauses);
        other.store.promote();
        paused.trigger(Guard.LOCK, 0);
        other.trigger(Guard.LOCK, 0);
        until(10_000);
        assertThat(runs).hasSize(1);
    }

    @Test
    void aTryBehindAWaiterYieldsToAHoldThatEndsSoonAfter() {
        other.trigger(Guard.LOCK, 120);
        until(10);
        paused.store.promote();
        CompletableFuture<?> waiter = paused.locks.lock(JOB).acquireAsync().toCompletableFuture();
        until(100);
        paused.trigger(Guard.LOCK, 1);
        until(200);
        waiter.cancel(false);
        until(5000);
        assertThat(runs).containsExactly(other);
    }

    @Test
    void aWaiterBehindATryThatYieldsIsStillServed() {
        paused.store.promote();
        until(100);
        CompletableFuture<?> refused = paused.locks.lock(JOB).tryAcquireAsync().toCompletableFuture();
        paused.trigger(Guard.LOCK, DEFAULTS, ofSeconds(1), 1);
        until(PAUSE - 20);
        other.trigger(Guard.LOCK, 1);
        until(5000);
        assertThat(refused).isCompletedWithValueMatching(Optional.empty()::equals);
        assertThat(runs).containsExactly(other, paused);
    }

    @Test
    void aMultiLockYieldsForANameBeyondItsFirstBatch() {
        paused.store.promote();
        until(100);
        List<String> names =
                IntStream.range(1000, 1150).mapToObj(Integer::toString).toList();
        paused.run(paused.locks.all(names).tryAcquireAsync(), 1);
        // The call is about to reach its second hundred, and the next read is not due yet.
        until(PAUSE + 170);
        other.run(other.locks.lock("1101").tryAcquireAsync(), 1);
        until(5000);
        assertThat(runs).containsExactly(other);
        assertThat(EngineAccess.names(paused.locks)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void theClientsOwnMinimumHoldRefusesATryAlthoughItEndsInThePause(Guard guard) {
        LeaseOptions hold = DEFAULTS.withMinimumHold(ofSeconds(2));
        paused.trigger(guard, hold, Duration.ZERO, 1);
        until(1000);
        paused.store.promote();
        paused.trigger(guard, hold, Duration.ZERO, 1);
        until(5000);
        assertThat(runs).containsExactly(paused);
    }

    // ---- the try does not yield

    @ParameterizedTest
    @EnumSource
    void aJobThatEndedBeforeTheCallRefusesNoTry(Guard guard) {
        paused.store.promote();
        other.trigger(guard, 1);
        until(10);
        paused.trigger(guard, 1);
        until(5000);
        assertThat(runs).containsExactly(other, paused);
    }

    @ParameterizedTest
    @EnumSource
    void aCallWithATimeoutWaitsItsTurnAndReadsNothing(Guard guard) {
        other.trigger(guard, 1000);
        until(10);
        paused.store.promote();
        paused.trigger(guard, DEFAULTS, ofMillis(1), 1);
        until(5000);
        assertThat(runs).containsExactly(other, paused);
        assertThat(paused.store.reads).isEmpty();
    }

    @Test
    void aTryForSomePermitsOrAReadLockJoinsOtherHolders() {
        paused.store.promote();
        paused.run(paused.locks.semaphore("pool", 2).tryAcquireAsync(), 1);
        paused.run(paused.locks.readWriteLock("shared").readLock().tryAcquireAsync(), 1);
        until(100);
        other.run(other.locks.semaphore("pool", 2).tryAcquireAsync(), 9000);
        other.run(other.locks.readWriteLock("shared").readLock().tryAcquireAsync(), 9000);
        until(5000);
        assertThat(runs).containsExactly(other, other, paused, paused);
        assertThat(paused.store.reads).as("only for the semaphore's size").containsExactly(1);
    }

    @ParameterizedTest
    @EnumSource
    void aGrantWhoseReplyWasLostDoesNotRefuseItsOwnCall(Guard guard) {
        paused.store.failures.add(new OutcomeUnknownException("no reply", null));
        paused.trigger(guard, DEFAULTS.withMinimumHold(ofSeconds(10)), Duration.ZERO, 1);
        until(1);
        paused.store.lastGrants.put(JOB, time.wallMillis() * 1000);
        until(2);
        paused.store.promoteUnnoticed();
        until(5000);
        assertThat(runs).containsExactly(paused);
    }

    @Test
    void aNumberFromAClockThatWasAheadRefusesNoTry() {
        paused.store.lastGrants.put(JOB, (time.wallMillis() + 1000) * 1000);
        paused.store.promote();
        paused.trigger(Guard.LOCK, 1);
        until(5000);
        assertThat(runs).containsExactly(paused);
    }

    @ParameterizedTest
    @EnumSource
    void aTryWhoseReadsFailIsGranted(Guard guard) {
        paused.store.readFailure = BackendUnavailableException.permanentFailure("denied", null);
        paused.store.promote();
        paused.trigger(guard, 1);
        until(5000);
        assertThat(runs).containsExactly(paused);
    }

    // ---- cost

    @ParameterizedTest
    @EnumSource
    void aTryThatDoesNotPauseReadsNothing(Guard guard) {
        paused.trigger(guard, 1);
        until(100);
        paused.store.promote();
        until(100 + PAUSE);
        paused.trigger(guard, 1);
        until(5000);
        assertThat(runs).containsExactly(paused, paused);
        assertThat(paused.store.reads).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theReadsEndWithTheCall(Guard guard) {
        paused.store.promote();
        paused.trigger(guard, 60_000);
        until(PAUSE + 100);
        paused.store.reads.clear();
        until(10_000);
        assertThat(paused.store.reads).isEmpty();
    }

    @Test
    void theReadsEndWhenTheCallerGivesUp() {
        paused.store.promote();
        CompletableFuture<?> call = paused.locks.all("x", "y").tryAcquireAsync().toCompletableFuture();
        until(100);
        call.cancel(false);
        paused.store.reads.clear();
        until(5000);
        assertThat(paused.store.reads).isEmpty();
    }

    @Test
    void aLargeMultiLockIsAcquiredInBatchesAfterThePause() {
        paused.store.promote();
        List<String> names =
                IntStream.range(1000, 3000).mapToObj(Integer::toString).toList();
        paused.run(paused.locks.all(names).tryAcquireAsync(), 1);
        until(10_000);
        assertThat(runs).containsExactly(paused);
        assertThat(paused.store.requests)
                .as("only the first hundred one by one")
                .isLessThan(150);
    }

    @Test
    void manyNamesAreReadInBatchesOneAtATime() {
        paused.store.promote();
        for (int i = 0; i < 1000; i++) paused.run(paused.locks.lock("name" + i).tryAcquireAsync(), 1);
        until(PausingStore.LATENCY.toMillis() + 1);
        assertThat(paused.store.reads).hasSize(1);
        until(200);
        assertThat(paused.store.reads).hasSizeLessThanOrEqualTo(11).allMatch(names -> names <= 100);
        assertThat(paused.store.reads.stream().mapToInt(names -> names).sum()).isEqualTo(1000);
        until(5000);
        assertThat(runs).hasSize(1000);
    }
}
