package dev.holdfast.redis.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** When the old primary and the new one may serve somebody. The moments of the test are those of a switch-over by hand. */
class SuccessionTest {

    private static final Duration LONG_AGO = Duration.ofHours(1);

    private final VirtualTime time = new VirtualTime();
    private final Succession knowsFirst = new Succession(time);
    private final Succession knowsLast = new Succession(time);

    @Test
    void nobodyUsesTheOldPrimaryWhenTheNewOneGrants() {
        knowsFirst.confirmed(time.nanos());
        knowsLast.confirmed(time.nanos());
        // The new primary is announced right after the last answer that named the old one.
        time.advance(Duration.ofMillis(1));
        knowsFirst.begins(Duration.ZERO);
        knowsFirst.confirmed(time.nanos());
        assertThat(knowsFirst.untilGrants()).isPositive();
        while (knowsFirst.untilGrants() > 0) time.advance(Duration.ofMillis(1));
        assertThat(knowsLast.isConfirmed()).as("still uses the old primary").isFalse();
    }

    @Test
    void aPrimaryThatWasAnnouncedLongAgoGrantsAtOnce() {
        knowsFirst.begins(LONG_AGO);
        assertThat(knowsFirst.untilGrants()).isNotPositive();
    }

    @Test
    void whoeverCannotAskGoesOnAndAnAnswerCounts() {
        knowsFirst.confirmed(time.nanos());
        time.advance(Duration.ofSeconds(2));
        assertThat(knowsFirst.isConfirmed()).isFalse();
        knowsFirst.unknown("redis://127.0.0.1:1", new IllegalStateException("no Sentinel answers"));
        assertThat(knowsFirst.isConfirmed()).isTrue();
        knowsFirst.confirmed(time.nanos());
        time.advance(Duration.ofSeconds(2));
        assertThat(knowsFirst.isConfirmed()).isFalse();
    }
}
