package dev.holdfast.lock.engine;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClaimLengthTest {

    private static final Duration LEASE = Duration.ofSeconds(30);

    private final ClaimLength claims = new ClaimLength(0);
    private long now;

    private void reply(long afterMillis) {
        long sent = now;
        now += ofMillis(afterMillis).toNanos();
        claims.replied(sent, now);
    }

    @Test
    void aNewClientHasTheShortestClaimAlsoAfterASlowFirstReply() {
        assertThat(claims.within(LEASE)).isEqualTo(ofMillis(50));
        reply(300);
        assertThat(claims.within(LEASE)).isEqualTo(ofMillis(50));
    }

    @Test
    void theClaimFollowsTheRoundTrip() {
        reply(80);
        reply(90);
        assertThat(claims.within(LEASE)).isEqualTo(ofMillis(160));
        reply(1);
        assertThat(claims.within(LEASE)).isEqualTo(ofMillis(50));
    }

    @Test
    void aPauseWithSeveralRequestsInFlightDoesNotLengthenTheClaim() {
        reply(1);
        long sent = now;
        reply(400);
        claims.replied(sent, now + 1);
        claims.replied(sent, now + 2);
        assertThat(claims.within(LEASE)).isEqualTo(ofMillis(50));
    }

    @Test
    void theClaimGrowsFromTheSecondMissOnUpToALimit() {
        assertThat(claims.afterMiss(ofMillis(50), 1, LEASE)).isEqualTo(ofMillis(50));
        assertThat(claims.afterMiss(ofMillis(50), 2, LEASE)).isEqualTo(ofMillis(200));
        assertThat(claims.afterMiss(ofMillis(800), 4, LEASE)).isEqualTo(ofMillis(3000));
        assertThat(claims.afterMiss(ofMillis(800), 4, ofMillis(900))).isEqualTo(ofMillis(900));
    }
}
