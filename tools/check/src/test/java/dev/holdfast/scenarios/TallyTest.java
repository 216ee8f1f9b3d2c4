package dev.holdfast.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.scenarios.Scenario.Harm;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TallyTest {

    private final Witness witness = new Witness();
    private final Tally tally = new Tally(witness);

    @Test
    void aConstantIsAWrongCount() {
        acknowledge(42);
        assertThat(witness.harms()).containsOnlyKeys(Harm.WRONG_COUNT);
    }

    @Test
    void anUnknownIncrementMayCountLateButOnlyOnce() {
        tally.unknown();
        acknowledge(1, 3);
        assertThat(witness.harms()).isEmpty();
        tally.read(4);
        assertThat(witness.harms()).containsOnlyKeys(Harm.WRONG_COUNT);
    }

    @Test
    void aFailoverExplainsRepeatedValuesOnlyOnce() {
        acknowledge(1, 2, 3, 2, 3);
        assertThat(witness.harms()).containsOnlyKeys(Harm.LOST_INCREMENT);
        acknowledge(3);
        assertThat(witness.harms()).containsKey(Harm.WRONG_COUNT);
    }

    @Test
    void aFailoverDoesNotExplainTheLossOfReplicatedIncrements() {
        acknowledge(1, 2);
        tally.replicated();
        tally.read(1);
        assertThat(witness.harms()).containsOnlyKeys(Harm.WRONG_COUNT);
    }

    private void acknowledge(long... values) {
        LongStream.of(values).forEach(tally::acknowledged);
    }
}
