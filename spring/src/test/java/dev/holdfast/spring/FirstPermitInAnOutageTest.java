package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Lease;
import dev.holdfast.testing.TestServer;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first acquisition of a permit sets the semaphore's size, and retries that as it would the acquisition. */
class FirstPermitInAnOutageTest {

    private static final Duration WAIT = Duration.ofMillis(200);

    private final TestServer server = TestServer.start();
    private final LeaseSource permit =
            LeaseSource.permit(server.holdfast().semaphore("gateway", 2), new SemaphoreSizes());

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aCallThatDoesNotQueueRidesOutAShortOutage() throws InterruptedException {
        server.outage(Duration.ofSeconds(1));
        assertThat(permit.blocking().acquire(Duration.ZERO).map(Lease::release)).isPresent();
    }

    @Test
    void theCallersTimeoutEndsTheRetries() {
        server.outage(Duration.ofHours(1));
        assertThatThrownBy(() -> permit.blocking().acquire(WAIT))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("the caller's wait");
        assertThat(permit.async().apply(WAIT))
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("the caller's wait");
    }

    @Test
    void anInterruptEndsTheRetriesOfACallThatWaits() {
        server.outage(Duration.ofHours(1));
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> permit.blocking().acquire(null)).isInstanceOf(InterruptedException.class);
        } finally {
            Thread.interrupted();
        }
    }
}
