package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.ReleaseOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a client sends for a lease that it has lost or doubts, while the holder may still be working. */
class HolderEndsTheHoldTest extends Scripted {

    private static final Duration STEP = Duration.ofSeconds(60);

    @ParameterizedTest
    @EnumSource
    void anExpiredLeaseIsReleasedByItsHolderAlone(LeaseOptions.Renewal renewal) {
        LockLease lease = held(AUTOMATIC.withRenewal(renewal), 5);
        after(LEASE.multipliedBy(2));
        assertThat(isLost(lease, LossCause.EXPIRED)).isTrue();
        assertThat(store.all).noneMatch(question -> question.verb().equals("leave"));
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.EXPIRED);
        assertThat(store.all.get(store.all.size() - 1).verb()).isEqualTo("leave");
    }

    @Test
    void aLostLeaseOfSeveralReadersIsReleasedByTheLastOfThem() {
        var side = locks.readWriteLock(NAME).readLock();
        // The first reader's request is in flight when the others come, so those two share the next lease.
        var first = side.acquireAsync();
        var second = side.acquireAsync();
        var third = side.acquireAsync();
        store.next("acquire").granted(5);
        store.next("acquire").granted(6);
        assertThat(got(first).isHeld()).isTrue();
        after(LEASE);
        int sent = store.all.size();
        got(second).close();
        assertThat(store.all).hasSize(sent);
        got(third).close();
        assertThat(store.all).hasSize(sent + 1);
    }

    @Test
    void aReconnectAfterASuspensionLosesTheLeaseAndReleasesNothing() {
        LockLease lease = held(AUTOMATIC, 5);
        time.suspend(Duration.ofSeconds(3));
        store.client().reconnected();
        assertThat(isLost(lease, LossCause.EXPIRED)).isTrue();
        lease.close();
        after(LEASE);
        store.nothing();
    }

    @Test
    void aReconnectAfterAGcPauseKeepsTheLease() {
        LockLease lease = held(AUTOMATIC, 5);
        after(Duration.ofSeconds(8));
        store.client().reconnected();
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aClockStepWithoutAReconnectKeepsTheLeaseAlsoThroughALaterReconnect() {
        LockLease lease = held(AUTOMATIC, 5);
        time.jumpWall(STEP);
        after(LEASE.dividedBy(3));
        store.next("renew").is(true);
        store.client().reconnected();
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aHeartbeatShowsThatAClockStepCameWithoutAReconnect() {
        LockLease lease = held(MANUAL.withDuration(Duration.ofHours(1)), 5);
        time.jumpWall(STEP);
        store.client().heartbeat();
        store.client().reconnected();
        assertThat(lease.isHeld()).isTrue();
    }

    @Test
    void aSuspensionThatTheServerReportsCostsOnlyTheLeasesFromBeforeTheReconnect() {
        LockLease before = held(AUTOMATIC, 5);
        after(millis(1));
        store.client().reconnected();
        CompletableFuture<LockLease> since = locks.lock("other").acquireAsync().toCompletableFuture();
        store.next("acquire").granted(6);
        store.client().suspendedBeforeReconnect();
        assertThat(isLost(before, LossCause.EXPIRED)).isTrue();
        assertThat(got(since).isHeld()).isTrue();
        before.close();
        store.nothing();
    }
}
