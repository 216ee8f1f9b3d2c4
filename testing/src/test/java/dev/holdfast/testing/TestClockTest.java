package dev.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class TestClockTest {

    @Test
    void noTimeIsSkippedForACallerThatAConcurrentAdvanceWakes() throws InterruptedException {
        TestClock clock = TestClock.standing();
        AtomicBoolean callerWaits = new AtomicBoolean(true);
        Thread skipper = new Thread(() -> clock.skipToNextIf(callerWaits::get));
        clock.schedule(Duration.ofDays(30).toNanos(), () -> {});
        clock.schedule(1, () -> {
            skipper.start();
            await().until(() -> skipper.getState() == Thread.State.WAITING);
            callerWaits.set(false);
        });

        clock.advance(Duration.ofNanos(1));
        skipper.join();

        assertThat(clock.nanos()).isOne();
    }
}
