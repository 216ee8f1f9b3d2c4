package dev.holdfast.lock.engine;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClaimLengthTest {

    private static final Duration LEASE = Duration.ofSeconds(30);

    private final ClaimLength claims = new ClaimLength();

    private void answer(int times, Duration after) {
        for (int i = 0; i < times; i++) claims.answered(after.toNanos());
    }

    @Test
    void aNewClientOfANearStoreHasTheShortestClaimAfterFifteenAnswers() {
        assertThat(claims.within(LEASE)).isEqualTo(ofMillis(200));
        answer(15, ofMillis(1));
        assertThat(claims.within(LEASE)).isEqualTo(ofMillis(30));
        assertThat(claims.isEnough(ofMillis(200), LEASE))
                .as("a new client still confirms each grant first")
                .isFalse();
    }

    @Test
    void theClaimOfADistantStoreLastsForTwoRoundTripsAtAllTimes() {
        for (int i = 0; i < 100; i++) {
            answer(1, ofMillis(80));
            assertThat(claims.within(LEASE)).isGreaterThan(ofMillis(160));
        }
    }

    @Test
    void laterAFewQuickAnswersDoNotUndoSlowOnes() {
        answer(51, ofMillis(100));
        answer(15, ofMillis(1));
        assertThat(claims.within(LEASE)).isGreaterThan(ofMillis(200));
    }
}
