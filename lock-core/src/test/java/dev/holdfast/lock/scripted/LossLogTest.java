package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import dev.holdfast.lock.testing.Logs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Every loss is logged once, whoever finds it. */
class LossLogTest extends Scripted {

    private static final LeaseOptions RETAINED = AUTOMATIC.withRetention(Duration.ofSeconds(1));

    private final Logs logs = Logs.of("dev.holdfast.lock");

    @AfterEach
    void close() {
        logs.close();
    }

    private List<String> losses() {
        after(LEASE.dividedBy(2));
        return logs.warnings().stream()
                .filter(line -> line.contains("lost while in use") && line.contains(NAME))
                .toList();
    }

    private void assertOneLoss(String cause) {
        assertThat(losses()).singleElement().asString().contains("1 lease was", cause);
    }

    @Test
    void aLossThatTheReleaseFindsIsLoggedOnce() {
        LockLease lease = held(AUTOMATIC, 5);
        lease.releaseAsync();
        store.next("leave").is(false);
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.LOST);
        assertOneLoss("no longer known");
    }

    @Test
    void aLossThatAYieldFindsIsLogged() {
        LockLease lease = held(AUTOMATIC, 5);
        var next = acquire(MANUAL);
        lease.releaseAsync();
        store.next("yield").notHolder();
        assertThat(next).isNotDone();
        assertOneLoss("no longer known");
    }

    @Test
    void aLossThatARenewalFindsIsNotLoggedAgainByTheRelease() {
        LockLease lease = held(AUTOMATIC, 5);
        lease.renewAsync();
        store.next("renew").is(false);
        lease.close();
        store.next("leave").is(false);
        assertOneLoss("no longer known");
    }

    @Test
    void anExpiryDuringASuspensionIsLogged() {
        LockLease lease = held(AUTOMATIC, 5);
        time.suspend(LEASE.multipliedBy(2));
        lease.releaseAsync();
        store.next("leave").is(false);
        assertOneLoss("expired");
    }

    @Test
    void aLossThatTheEndOfARetentionFindsIsLogged() {
        held(RETAINED, 5).releaseAsync();
        store.nothing();
        after(RETAINED.retention());
        store.next("leave").is(false);
        assertOneLoss("no longer known");
    }

    @Test
    void aLossThatTheRevalidationOfARetainedLeaseFindsIsLogged() {
        held(RETAINED, 5).releaseAsync();
        store.resumed();
        after(millis(100));
        store.next("renew").is(false);
        assertOneLoss("no longer known");
    }

    @Test
    void aRetriedReleaseIsNoLoss() {
        held(AUTOMATIC, 5).releaseAsync();
        store.next("leave").unknown();
        after(Duration.ofSeconds(1));
        store.next("leave").is(false);
        assertThat(losses()).isEmpty();
    }

    @Test
    void aReleaseThatIsRepeatedAfterAReconnectIsNoLoss() {
        held(AUTOMATIC, 5).releaseAsync();
        store.next("leave").is(true);
        store.client().reconnected();
        store.next("leave").is(false);
        assertThat(losses()).isEmpty();
    }

    @Test
    void aYieldThatItsRepetitionOvertakesIsNoLoss() {
        LockLease lease = held(AUTOMATIC, 5);
        var next = acquire(MANUAL);
        lease.releaseAsync();
        Question overtaken = store.next("yield");
        next.cancel(false);
        store.next("leave").is(true);
        overtaken.notHolder();
        assertThat(losses()).isEmpty();
    }

    @Test
    void anExpiryAfterTheReleaseWasSentIsNoLoss() {
        held(AUTOMATIC, 5).releaseAsync();
        after(LEASE);
        store.next("leave").is(false);
        assertThat(losses()).isEmpty();
    }
}
