package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.grace.GracePolicy;
import dev.holdfast.lock.internal.grace.ReclaimingStore.Outcome;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GraceReportTest {

    private static final Duration PERIOD = GracePolicy.DEFAULT.period();

    private record Counts(int reclaimed, int lost, int replaced) {}

    private final VirtualTime time = new VirtualTime();
    private final Logs logs = Logs.of("dev.holdfast.lock");
    private final List<Counts> reported = new ArrayList<>();

    @AfterEach
    void stopListening() {
        logs.close();
    }

    /** The report of a client that has just found a promoted replica. */
    private GraceReport afterPromotion(GracePolicy policy) {
        PausingStore store = new PausingStore(new InMemoryLeaseStore(time), policy, time);
        Locks locks = Locks.builder(store)
                .time(time)
                .callbacks(Runnable::run)
                .listener(new LockListener() {
                    @Override
                    public void gracePeriodEnded(int reclaimed, int lost, int replaced) {
                        reported.add(new Counts(reclaimed, lost, replaced));
                    }
                })
                .build();
        store.promote();
        return EngineAccess.client(locks).services.grace.report;
    }

    @Test
    void byDefaultALosslessFailoverIsLoggedAtInfoAndReachesNoListener() {
        afterPromotion(GracePolicy.DEFAULT).count(Outcome.HELD);
        time.advance(PERIOD);
        assertThat(logs.messages()).singleElement().asString().contains("no lease of this client was missing");
        assertThat(logs.warnings()).isEmpty();
        assertThat(reported).isEmpty();
    }

    @Test
    void withAnExplicitPeriodALosslessFailoverIsAWarningAndIsReported() {
        afterPromotion(GracePolicy.explicit(PERIOD));
        time.advance(PERIOD);
        assertThat(logs.warnings()).singleElement().asString().contains("0 reclaimed, 0 lost");
        assertThat(reported).containsExactly(new Counts(0, 0, 0));
    }

    @Test
    void reclaimsAndLossesMakeOneWarningWhenThePeriodEnds() {
        GraceReport report = afterPromotion(GracePolicy.DEFAULT);
        List.of(Outcome.RECLAIMED, Outcome.RECLAIMED, Outcome.REPLACED, Outcome.LOST, Outcome.LOST, Outcome.HELD)
                .forEach(report::count);
        time.advance(PERIOD.minusMillis(1));
        assertThat(reported).isEmpty();
        time.advance(PERIOD.multipliedBy(3));
        assertThat(logs.warnings()).singleElement().asString().contains("3 reclaimed, 2 lost, 1 replaced");
        assertThat(reported).containsExactly(new Counts(3, 2, 1));
    }

    @Test
    void aReclaimAfterTheReportGetsAWarningOfItsOwn() {
        GraceReport report = afterPromotion(GracePolicy.DEFAULT);
        time.advance(PERIOD.multipliedBy(2));
        report.count(Outcome.RECLAIMED);
        time.advance(PERIOD);
        assertThat(logs.warnings()).singleElement().asString().contains("1 reclaimed, 0 lost");
        assertThat(reported).containsExactly(new Counts(1, 0, 0));
    }

    @Test
    void aLossAfterTheReportIsNotBlamedOnTheFailover() {
        GraceReport report = afterPromotion(GracePolicy.DEFAULT);
        time.advance(PERIOD.multipliedBy(2));
        report.count(Outcome.LOST);
        time.advance(PERIOD);
        assertThat(logs.warnings()).isEmpty();
        assertThat(reported).isEmpty();
    }

    @Test
    void aSecondFailoverReportsTheFirstAtOnce() {
        GraceReport report = afterPromotion(GracePolicy.DEFAULT);
        report.count(Outcome.RECLAIMED);
        report.serverChanged();
        time.settle();
        assertThat(reported).containsExactly(new Counts(1, 0, 0));
        report.count(Outcome.LOST);
        time.advance(PERIOD);
        assertThat(reported).containsExactly(new Counts(1, 0, 0), new Counts(0, 1, 0));
    }
}
