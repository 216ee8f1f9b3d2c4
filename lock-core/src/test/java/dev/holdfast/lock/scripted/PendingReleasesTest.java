package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Releases that no caller has just asked for: those of lost leases, and retries. */
class PendingReleasesTest extends Scripted {

    private static final int MANY = 1000;

    private final List<LockLease> reachable = new ArrayList<>();

    private int told;

    private LockLease hold(String name, LeaseOptions options) {
        CompletableFuture<LockLease> lease =
                locks.lock(name, options).acquireAsync().toCompletableFuture();
        store.next("acquire").granted(5);
        reachable.add(got(lease));
        return got(lease);
    }

    private List<Question> asked(String verb, int from) {
        return store.all.subList(from, store.all.size()).stream()
                .filter(question -> question.verb().equals(verb))
                .toList();
    }

    private static Duration end() {
        return certain(LEASE, Duration.ZERO);
    }

    @Test
    void lostLeasesAreReleasedOneBatchAtATime() {
        for (int i = 0; i < MANY; i++) hold("lost" + i, MANUAL).whenLost().thenRun(() -> told++);
        after(end());
        assertThat(told).isEqualTo(MANY);
        reachable.forEach(LockLease::close);
        assertThat(store.releaseBatches).containsExactly(1);
        answerAll("leave");
        assertThat(asked("leave", 0)).hasSize(MANY);
        assertThat(store.releaseBatches).hasSize(1 + MANY / 100).allMatch(size -> size <= 100);
    }

    @Test
    @DisplayName("Who releases a thousand locks at once sends them by and by, so that others need not wait behind them")
    void manyReleasesAtOnceLeaveRoomForOthers() {
        List<LockLease> held = new ArrayList<>();
        for (int i = 0; i < MANY; i++) held.add(hold("many" + i, AUTOMATIC));
        List<CompletionStage<ReleaseOutcome>> released =
                held.stream().map(LockLease::releaseAsync).toList();
        assertThat(held).noneMatch(LockLease::isHeld);
        assertThat(asked("leave", 0)).hasSizeLessThanOrEqualTo(2 * 100);
        while (asked("leave", 0).size() < MANY) asked("leave", 0).forEach(question -> question.is(true));
        asked("leave", 0).forEach(question -> question.is(true));
        assertThat(released).allMatch(outcome -> got(outcome) == ReleaseOutcome.RELEASED);
        assertThat(store.releaseBatches).contains(100).allMatch(size -> size <= 100);
    }

    /** On a slow link, the renewals of other leases would wait behind a thousand releases. */
    @Test
    void requestsForTheSameNamesLeaveTheReleasesInTheirBatches() {
        for (int i = 0; i < MANY; i++) hold("many" + i, AUTOMATIC);
        reachable.forEach(LockLease::releaseAsync);
        for (int i = 0; i < MANY; i++) locks.lock("many" + i).acquireAsync();
        assertThat(asked("acquire", 0)).hasSize(2 * MANY);
        assertThat(asked("leave", 0)).hasSizeLessThanOrEqualTo(2 * 100);
    }

    @Test
    @DisplayName("While the store does not answer, the outcome of a thousand releases is known after the patience")
    void manyReleasesWaitForThePatienceAtMost() {
        List<LockLease> held = new ArrayList<>();
        for (int i = 0; i < MANY; i++) held.add(hold("many" + i, AUTOMATIC));
        List<CompletionStage<ReleaseOutcome>> released =
                held.stream().map(LockLease::releaseAsync).toList();
        asked("leave", 0).forEach(Question::unknown);
        after(PATIENCE);
        assertThat(released.get(MANY - 1)).isCompletedWithValue(ReleaseOutcome.UNKNOWN);
    }

    /** Also those that are asked for because of an answer. */
    private void answerAll(String verb) {
        for (int i = 0; i < store.all.size(); i++) {
            Question each = store.all.get(i);
            if (each.verb().equals(verb)) each.is(false);
        }
    }

    @Test
    @DisplayName("While the store does not answer, one batch of releases per pause stands for all of them")
    void anOutageIsProbedByOneBatch() {
        for (int i = 0; i < MANY; i++) hold("lost" + i, MANUAL);
        after(end());
        reachable.forEach(LockLease::close);
        int before = store.all.size();
        for (int i = 0; i < 40; i++) {
            asked("leave", 0).forEach(Question::refused);
            after(millis(250));
        }
        assertThat(store.all.size() - before).isBetween(20 * 100, 45 * 100);
        answerAll("leave");
        assertThat(asked("leave", 0).stream().map(Question::name).distinct()).hasSize(MANY);
    }

    @Test
    @DisplayName("A failed release is retried as soon as the connection is back")
    void aFailedReleaseIsRetriedWhenTheConnectionIsBack() {
        CompletionStage<ReleaseOutcome> released = held(AUTOMATIC, 5).releaseAsync();
        for (int i = 0; i < 5; i++) {
            store.next("leave").turnedAway();
            store.nothing();
            store.resumed();
        }
        store.next("leave").is(true);
        assertThat(got(released)).isEqualTo(ReleaseOutcome.RELEASED);
        after(LEASE);
        store.nothing();
    }

    @Test
    @DisplayName("A release in flight when the connection came back may have used the old one: it is retried at once")
    void aReleaseInFlightWhenTheConnectionCameBackIsRetried() {
        CompletionStage<ReleaseOutcome> released = held(AUTOMATIC, 5).releaseAsync();
        store.next("leave").unknown();
        after(millis(50));
        Question again = store.next("leave");
        store.resumed();
        store.nothing();
        again.unknown();
        store.next("leave").is(false);
        assertThat(got(released)).isEqualTo(ReleaseOutcome.RELEASED);
    }
}
