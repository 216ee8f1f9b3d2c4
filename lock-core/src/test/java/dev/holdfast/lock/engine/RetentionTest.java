package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RetentionTest {

    private final VirtualTime time = new VirtualTime();
    private final Retention retention = new Retention(
            new TimerQueue(time), time.nanos() + Duration.ofSeconds(2).toNanos());

    @Test
    void itEndsOnceAndOnTimeHoweverOftenTheLeaseIsReused() {
        AtomicInteger ends = new AtomicInteger();
        for (int second = 0; second < 2; second++) {
            assertThat(retention.lasts(time.nanos())).isTrue();
            retention.atEnd(ends::incrementAndGet);
            time.advance(Duration.ofSeconds(1));
        }
        assertThat(retention.lasts(time.nanos())).isFalse();
        assertThat(ends).hasValue(1);
    }

    @Test
    void itEndsWhenAnotherClientWantsTheName() {
        retention.wanted();
        assertThat(retention.lasts(time.nanos())).isFalse();
    }
}
