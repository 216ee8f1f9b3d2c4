package dev.holdfast.examples.check.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.check.history.Fault;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PlanTest {

    private static List<Plan.Step> plan(long seed) {
        return Plan.of(seed, EnumSet.allOf(Fault.class), 60_000, 2_000);
    }

    @Test
    void allFollowsFromTheSeed() {
        assertThat(plan(42)).isEqualTo(plan(42)).isNotEqualTo(plan(43));
    }

    @Test
    void aMinuteHasEveryKindOfFaultAndAQuietEnd() {
        assertThat(plan(42))
                .extracting(Plan.Step::fault)
                .containsAll(EnumSet.complementOf(EnumSet.of(Fault.SLOW, Fault.RESTART)))
                .startsWith(Fault.KILL, Fault.PAUSE);
        assertThat(plan(42)).allMatch(step -> step.at() < 60_000 - Plan.QUIET_MILLIS);
    }

    @Test
    void theShortestRunHasOneFault() {
        assertThat(Plan.of(42, EnumSet.of(Fault.CUT), 3_000, 2_000)).hasSize(1);
        assertThat(Plan.of(42, EnumSet.noneOf(Fault.class), 3_000, 2_000)).isEmpty();
    }

    @Test
    void faultsWithoutRoomInThePlanAreNamed() {
        EnumSet<Fault> chosen = EnumSet.of(Fault.KILL, Fault.CUT, Fault.SLOW);
        assertThat(Plan.unplanned(chosen, Plan.of(42, chosen, 3_000, 2_000))).containsExactly(Fault.CUT);
        assertThat(Plan.unplanned(EnumSet.allOf(Fault.class), plan(42))).isEmpty();
    }

    @Test
    void theMildPhaseHasOnlyMildFaultsOfUpToFiveSeconds() {
        List<Plan.Step> steps = MildPlan.of(42, EnumSet.allOf(Fault.class), 30_000);
        assertThat(steps)
                .extracting(Plan.Step::fault)
                .containsOnly(Fault.PAUSE, Fault.PARTITION, Fault.CUT, Fault.SLOW);
        assertThat(steps).extracting(Plan.Step::lasts).contains(50L, 5_000L).allMatch(lasts -> lasts <= 5_000);
        assertThat(steps).allMatch(step -> step.at() + step.lasts() < 30_000);
        assertThat(MildPlan.of(42, EnumSet.of(Fault.CRASH), 30_000)).isEmpty();
    }
}
