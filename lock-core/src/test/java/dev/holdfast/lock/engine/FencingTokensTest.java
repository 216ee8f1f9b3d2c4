package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FencingTokensTest {

    private final FencingTokens tokens = new FencingTokens(7);

    @Test
    void theLastTokenIsJustBelowThatOfTheNextGrant() {
        useUp();
        assertThat(tokens.current()).isEqualTo(new FencingTokens(8).current() - 1);
    }

    @Test
    void aReservationCountsOnlyOnceItIsConfirmed() {
        useUp();
        assertThat(tokens.needsReservation()).isTrue();
        long fence = tokens.beginReservation();
        assertThat(tokens.needsReservation()).isFalse();
        assertThat(tokens.hasNext()).isFalse();
        tokens.reservationConfirmed();
        useUp();
        assertThat(tokens.current()).isEqualTo(new FencingTokens(fence + 1).current() - 1);
    }

    private void useUp() {
        while (tokens.hasNext()) tokens.handOver();
    }
}
