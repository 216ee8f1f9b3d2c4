package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {

    private final Backoff backoff = new Backoff(Duration.ofNanos(20), Duration.ofNanos(250));

    @Test
    void thePauseDoublesUpToTheLongest() {
        assertThat(IntStream.range(0, 6).mapToLong(backoff::nanos)).containsExactly(20L, 40L, 80L, 160L, 250L, 250L);
        assertThat(backoff.nanos(Integer.MAX_VALUE)).isEqualTo(250);
    }

    @Test
    void thePauseNeverOverflows() {
        Backoff days = new Backoff(Duration.ofDays(1), Duration.ofDays(365));
        assertThat(IntStream.range(0, 200).mapToLong(days::nanos)).isSorted().allMatch(pause -> pause > 0);
    }
}
