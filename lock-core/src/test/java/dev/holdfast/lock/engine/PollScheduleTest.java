package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.internal.SlowPolling;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PollScheduleTest {

    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Reply.Busy BUSY = new Reply.Busy(1, LEASE);
    private static final Reply.Busy FAR_BACK = new Reply.Busy(1, LEASE, SlowPolling.MARK);

    private final VirtualTime time = new VirtualTime();
    private final List<Long> pollMillis = new ArrayList<>();
    private final PollSchedule polls =
            new PollSchedule(time, new TimerQueue(time), () -> pollMillis.add(time.elapsedNanos() / 1_000_000));

    @Test
    void theFirstPollComesAfter50MillisecondsAndTheNextAfterASecond() {
        busy(BUSY, true);
        time.advance(Duration.ofMillis(50));
        busy(BUSY, false);
        time.advance(LEASE);
        assertThat(pollMillis).containsExactly(50L, 1050L);
    }

    @Test
    void aNotificationNeverPostponesAPoll() {
        busy(BUSY, false);
        polls.bringForward(Duration.ofMillis(100), LEASE);
        polls.bringForward(Duration.ofMillis(500), LEASE);
        time.advance(LEASE);
        assertThat(pollMillis).containsExactly(101L);
    }

    @Test
    void aNotificationThatOvertakesTheReplyPreventsSlowPolling() {
        polls.recordClaimAhead(Duration.ofMillis(100));
        busy(FAR_BACK, false);
        time.advance(LEASE);
        assertThat(pollMillis).containsExactly(101L);
    }

    private void busy(Reply.Busy reply, boolean isFirst) {
        polls.recordBusy(reply, time.nanos());
        polls.afterBusy(reply, new OwnerId("client", 1, Duration.ofMillis(50)), time.nanos(), LEASE, isFirst);
    }
}
