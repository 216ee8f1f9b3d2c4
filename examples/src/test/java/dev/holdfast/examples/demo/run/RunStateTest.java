package dev.holdfast.examples.demo.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.holdfast.examples.common.Text;
import dev.holdfast.examples.demo.ledger.Ledger.Hold;
import dev.holdfast.examples.demo.worker.FromWorker.Holding;
import dev.holdfast.examples.demo.worker.FromWorker.Leaving;
import dev.holdfast.examples.demo.worker.FromWorker.Lost;
import dev.holdfast.examples.demo.worker.FromWorker.Outcome;
import dev.holdfast.examples.demo.worker.FromWorker.PermitAcquired;
import dev.holdfast.examples.demo.worker.FromWorker.PermitReleased;
import dev.holdfast.examples.demo.worker.FromWorker.PermitRequested;
import dev.holdfast.examples.demo.worker.FromWorker.Result;
import dev.holdfast.examples.demo.worker.FromWorker.Waiting;
import dev.holdfast.lock.spi.TimeSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RunStateTest {

    private static final LiveState.Facts FACTS =
            new LiveState.Facts(2, 2, 20, 2_000, "redis", "orders", 1, LiveState.GROUPS);

    private final List<Hold> audited = new ArrayList<>();
    private final RunState runState = new RunState(FACTS, List.of("A"), audited::add);

    @BeforeEach
    void start() {
        runState.started(1, 11);
        runState.started(2, 22);
    }

    private static Holding holding(int thread, String account, long token) {
        return new Holding(thread, "O-" + token, account, token, 100, 1_000, 5_000_000, "HAND_OVER");
    }

    private static Leaving leaving(int thread, Outcome outcome, long at, boolean held) {
        return new Leaving(thread, at, held, new Result(outcome, 99, List.of()));
    }

    private LiveState state() {
        return runState.state("running", List.of(), List.of());
    }

    @Test
    void finishedHoldsAreAudited() {
        runState.received(1, holding(2, "A", 7));
        runState.received(1, leaving(2, Outcome.ACCEPTED, 300, true));
        assertThat(audited).containsExactly(new Hold("O-7", "A", 7, 1, 2, 100, 300, 300, false));
        LiveState.Totals result = state().totals();
        assertThat(result.operations()).isEqualTo(1);
        assertThat(result.arrivals().local()).isEqualTo(1);
        assertThat(result.waits().p50()).isBetween(4_990L, 5_010L);
    }

    @Test
    void aLockIsShownWithOneHolderWhileTheReportOfAReleaseIsOnItsWay() {
        runState.received(1, holding(1, "A", 7));
        runState.received(2, new Holding(1, "O-8", "A", 8, 400, 1_300, 0, "HAND_OVER"));
        LiveState state = state();
        assertThat(state.workers())
                .extracting(worker -> worker.threads().getFirst().phase())
                .containsExactly("idle", "holding");
        assertThat(state.open()).extracting(LiveState.Stretch::worker).containsExactly(2);
        runState.received(1, leaving(1, Outcome.ACCEPTED, 500, true));
        assertThat(audited)
                .as("a real overlap still reaches the verdict")
                .containsExactly(new Hold("O-7", "A", 7, 1, 1, 100, 500, 500, false));
    }

    /** Workers that are there first already work; how long the others took to start would be a time beyond the run's end. */
    @Test
    void whatHappensBeforeAllWorkersAreThereIsAtTheStart() {
        runState.note("info", "early");
        runState.begins();
        await().until(() -> state().elapsed() > 0.01);
        runState.note("info", "later");
        assertThat(state().events().get(0).at()).isZero();
        assertThat(state().events().get(1).at()).isPositive();
    }

    /** Only what ended in the run itself is drawn. */
    @Test
    void holdsOfTheRunAreShownOnce() {
        runState.received(1, holding(2, "A", 7));
        runState.begins();
        runState.received(1, leaving(2, Outcome.ACCEPTED, 300, true));
        long now = TimeSource.system().nanos();
        runState.received(1, new Holding(1, "O-8", "A", 8, now, now + 9_000, 0, "FRESH"));
        runState.received(1, leaving(1, Outcome.ACCEPTED, now + 5_000, true));
        assertThat(state().holds()).extracting(LiveState.Stretch::thread).containsExactly(1);
        assertThat(state().holds()).isEmpty();
    }

    @Test
    void lostHoldIsAuditedUntilItsRelease() {
        runState.received(1, holding(2, "A", 7));
        runState.received(1, leaving(2, Outcome.REFUSED, 5_000, false));
        assertThat(audited).containsExactly(new Hold("O-7", "A", 7, 1, 2, 100, 5_000, 1_000, false));
        assertThat(state().totals().refused()).isEqualTo(1);
        assertThat(state().events()).extracting(LiveState.Event::kind).containsExactly("refused");
    }

    @Test
    void aPauseMarksOnlyTheHoldsThatItsWorkerHadRequested() {
        runState.received(1, holding(1, "A", 7));
        runState.received(2, holding(1, "B", 7));
        runState.mark(1, "paused", "pause", "paused", null);
        runState.mark(1, "running", "resume", "resumed", null);
        long later = TimeSource.system().nanos() + 1;
        runState.received(1, leaving(1, Outcome.REFUSED, later, false));
        runState.received(2, leaving(1, Outcome.REFUSED, later, false));
        runState.received(1, new Holding(1, "O-8", "A", 8, later, later + 1, 0, "FRESH"));
        runState.received(1, leaving(1, Outcome.REFUSED, later + 2, false));
        assertThat(audited).extracting(Hold::paused).containsExactly(true, false, false);
    }

    @Test
    void permitsAreShownAndRecordedUntilTheirRelease() {
        runState.received(1, new PermitRequested(1, 50));
        runState.received(2, new PermitRequested(2, 60));
        runState.received(1, new PermitAcquired(1, 50, 100, 1_000));
        assertThat(state().semaphore().holders()).containsExactly(new LiveState.Holder(1, 1, "running"));
        assertThat(state().semaphore().waiters()).containsExactly(new LiveState.Caller(2, 2));

        runState.received(1, new PermitReleased(1, 5_000, false));
        runState.ended(2, null);
        assertThat(state().semaphore())
                .isEqualTo(new LiveState.Semaphore("payments", 2, 1, List.of(), List.of(), List.of()));
        assertThat(runState.gatewayCalls())
                .containsExactly(new Hold("", "payments", 0, 1, 1, 100, 5_000, 1_000, false));
    }

    @Test
    void whatADeadWorkerHeldIsInterrupted() {
        runState.received(1, holding(1, "A", 7));
        runState.received(1, new Waiting(2, "O-9", "B", 50));
        runState.mark(1, "killed", "kill", "killed", null);
        runState.ended(1, "exit code 137");
        assertThat(runState.interrupted())
                .extracting(Hold::order, Hold::expired)
                .containsExactly(tuple("O-7", 1_000L));
        assertThat(audited).isEqualTo(runState.interrupted());
        assertThat(state().workers().get(0).state()).isEqualTo("killed");
        assertThat(state().workers().get(0).threads())
                .extracting(LiveState.Thread::phase)
                .containsOnly("idle");
    }

    @Test
    void threadsSayWhatTheyHoldAndWaitFor() {
        runState.received(1, holding(1, "A", 7));
        runState.received(2, new Waiting(1, "O-9", "A", 50));
        List<LiveState.Worker> workers = state().workers();
        assertThat(workers.get(0).threads()).extracting(LiveState.Thread::phase).containsExactly("holding", "idle");
        assertThat(workers.get(0).threads().get(0).token()).isEqualTo("7");
        assertThat(workers.get(1).threads()).extracting(LiveState.Thread::lock).containsExactly("A", null);
        assertThat(runState.isWantedElsewhere(1, "A")).isTrue();
        assertThat(runState.isWantedElsewhere(2, "A")).isFalse();
    }

    @Test
    void aDeadHolderKeepsItsLockUntilTheLeaseExpires() {
        runState.begins();
        long now = TimeSource.system().nanos();
        runState.received(1, new Holding(1, "O-7", "A", 7, now, now + 3_600_000_000_000L, 0, "FRESH"));
        runState.received(1, holding(2, "B", 8));
        runState.received(2, new Waiting(1, "O-9", "A", now));
        runState.received(2, new Waiting(2, "O-10", "B", now));
        runState.ended(1, "exit code 137");
        LiveState state = state();
        assertThat(state.queues())
                .extracting(LiveState.Queue::holder)
                .containsExactly(new LiveState.Holder(1, 1, "dead"), null);
        assertThat(state.holds().getFirst().valid()).isGreaterThanOrEqualTo(3_600);
        assertThat(state.events())
                .extracting(LiveState.Event::text)
                .containsExactly("worker 1 (pid 11) died: exit code 137");
    }

    @Test
    void aRunningHolderRenewsItsLeaseUntilItReportsTheLoss() {
        runState.received(1, holding(1, "A", 7));
        assertThat(state().workers().getFirst().threads().getFirst().phase()).isEqualTo("holding");
        runState.received(1, new Lost("A", "EXPIRED"));
        assertThat(state().workers().getFirst().threads().getFirst().phase()).isEqualTo("expired");
    }

    @Test
    void theRateIsThatOfTheWholeRunAndStaysAfterItsEnd() {
        runState.begins();
        runState.received(1, holding(1, "A", 7));
        runState.ended(1, "exit code 137");
        runState.booked(1, Outcome.ACCEPTED);
        runState.received(2, new Waiting(1, "O-9", "A", 50));
        runState.ended(2, null);
        runState.nextPoint(0.5);
        runState.nextPoint(0.5);
        double elapsed = state().elapsed();
        assertThat(state().totals().accepted()).isEqualTo(1);
        assertThat(state().figures().rate()).isEqualTo(Text.number(Math.round(1 / elapsed)));
    }

    @Test
    void lossesAreCounted() {
        runState.received(2, new Lost("A", "EXPIRED"));
        assertThat(state().workers().get(1).totals().losses()).isEqualTo(1);
        assertThat(state().totals().losses()).isEqualTo(1);
    }

    @Test
    void pointsOfTheChartsBeginAnewEachTime() {
        runState.received(1, holding(2, "A", 7));
        runState.received(1, leaving(2, Outcome.ACCEPTED, 300, true));
        runState.nextPoint(0.5);
        runState.nextPoint(0.5);
        List<LiveState.Point> points = state().points();
        assertThat(points).extracting(LiveState.Point::operations).containsExactly(2.0, 0.0);
        assertThat(points.get(0).waits())
                .as("all, the busiest, the others")
                .satisfiesExactly(
                        all -> assertThat(all.p50()).isBetween(4_990L, 5_010L),
                        busiest -> assertThat(busiest.max()).isBetween(4_990L, 5_010L),
                        others -> assertThat(others).isNull());
        assertThat(points.get(0).arrivals()).isEqualTo(new LiveState.Arrivals(0, 2, 0, 0));
        assertThat(points.get(1).waits()).as("no wait, no percentile").containsOnlyNulls();
    }
}
