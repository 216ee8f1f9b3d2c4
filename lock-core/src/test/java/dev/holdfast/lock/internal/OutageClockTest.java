package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OutageClockTest {

    private final VirtualTime time = new VirtualTime();
    private final Retries retries = new Retries(time, null);
    private final OutageClock clock = new OutageClock();

    private HoldfastException failure(boolean writesOnly) {
        HoldfastException failure = BackendUnavailableException.transientFailure("refused", null);
        clock.attachTo(failure, writesOnly);
        return failure;
    }

    private void failFor(int seconds, boolean writesOnly) {
        for (int i = 0; i < seconds; i++) {
            retries.recordFailure(failure(writesOnly), time.nanos());
            time.advance(Duration.ofSeconds(1));
        }
    }

    private boolean failsFast() {
        return retries.failsFast(failure(true).copyForCaller(), time.nanos());
    }

    @Test
    void onlyAWriteEndsAnOutageWhoseLatestFailureWasARefusedWrite() {
        failFor(10, false);
        failFor(1, true);
        clock.recordReply(true);
        assertThat(failsFast()).isTrue();
        clock.recordReply(false);
        assertThat(failsFast()).isFalse();
    }

    @Test
    void aReadEndsAnyOtherOutage() {
        failFor(10, true);
        failFor(1, false);
        assertThat(failsFast()).isTrue();
        clock.recordReply(true);
        assertThat(failsFast()).isFalse();
    }

    @Test
    void theClockDoesNotShowInStackTraces() {
        assertThat(failure(false)).hasNoSuppressedExceptions().hasNoCause();
    }
}
