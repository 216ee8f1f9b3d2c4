package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A lock that is deliberately never released gets the warning about a leak, whose advice must keep it taken. */
class SendOnceMarkerTest {

    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final LeaseOptions MARKER =
            LeaseOptions.defaults().withRenewal(LeaseOptions.Renewal.MANUAL).withDuration(WINDOW);

    private final VirtualTime time = new VirtualTime();

    @AutoClose
    private final Locks locks =
            Locks.builder(new InMemoryLeaseStore(time)).time(time).build();

    @AutoClose
    private final Logs logs = Logs.of("dev.holdfast.lock");

    @Test
    void aMarkerThatFollowsTheWarningStillSendsOnceInEachWindow() {
        var dropped =
                new WeakReference<>(locks.lock("sent", MARKER).tryAcquire().orElseThrow());
        await().until(() -> {
            System.gc();
            return dropped.refersTo(null);
        });
        time.advance(WINDOW.multipliedBy(2));
        assertThat(logs.warnings())
                .anySatisfy(warning -> assertThat(warning).contains("'sent'", "try-with-resources", "withMinimumHold"));

        assertThat(mailsForTenTriggers(locks.lock("sent", MARKER)))
                .as("with only the release")
                .isEqualTo(10);
        DistributedLock advised = locks.lock("sent", MARKER.withMinimumHold(WINDOW));
        assertThat(mailsForTenTriggers(advised)).isEqualTo(1);
        time.advance(WINDOW);
        assertThat(mailsForTenTriggers(advised)).isEqualTo(1);
    }

    private int mailsForTenTriggers(DistributedLock marker) {
        int mails = 0;
        for (int trigger = 0; trigger < 10; trigger++) {
            try (LockLease lease = marker.tryAcquire().orElse(null)) {
                if (lease != null) mails++;
            }
            time.advance(Duration.ofSeconds(1));
        }
        return mails;
    }
}
