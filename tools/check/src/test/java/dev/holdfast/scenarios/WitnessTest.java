package dev.holdfast.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.scenarios.Scenario.Harm;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WitnessTest {

    private final Witness witness = new Witness();

    @Test
    void takingTurnsIsNoHarm() {
        witness.enter("first");
        witness.leave();
        witness.enter("second");
        assertThat(witness.harms()).isEmpty();
    }

    @Test
    void aSecondHolderShowsALostLeaseWithoutAnyRelease() {
        witness.enter("first");
        witness.enter("second");
        assertThat(witness.harms()).containsOnlyKeys(Harm.SECOND_HOLDER, Harm.LOST_LEASE);
    }

    @Test
    void aLockIsUnusedOnlyAfterItsHolderHasLeft() {
        witness.enter("first");
        assertThat(witness.isUnusedFor(Duration.ZERO)).isFalse();
        witness.leave();
        assertThat(witness.isUnusedFor(Duration.ZERO)).isTrue();
        assertThat(witness.isUnusedFor(Duration.ofDays(1))).isFalse();
    }
}
