package dev.holdfast.counter.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClaimRenewalTest {

    private static final Duration LEASE = Duration.ofSeconds(30);

    private final VirtualTime time = new VirtualTime();
    private final List<CompletableFuture<Boolean>> renewals = new ArrayList<>();

    private void sendTheFirstRenewalAndWait(int seconds) {
        ClaimRenewal.start(time, LEASE, LEASE.toNanos(), () -> {
            renewals.add(new CompletableFuture<>());
            return renewals.get(renewals.size() - 1);
        });
        time.advance(Duration.ofSeconds(10 + seconds));
        assertThat(renewals).hasSize(1);
    }

    @Test
    void aLateReplyDoesNotPostponeTheNextRenewal() {
        sendTheFirstRenewalAndWait(8);
        renewals.get(0).complete(true);
        time.advance(Duration.ofSeconds(2));
        assertThat(renewals).hasSize(2);
    }

    @Test
    void aRenewalThatFailsLateIsRetriedWithinTheLease() {
        sendTheFirstRenewalAndWait(12);
        renewals.get(0).completeExceptionally(new OutcomeUnknownException("the connection was silent", null));
        time.advance(Duration.ofSeconds(4));
        assertThat(renewals).hasSize(2);
    }
}
