package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.inspect.Inspector;
import dev.holdfast.lock.spi.Kind;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Asking a holder to release. */
public abstract class YieldRequestContract extends WatcherContract {

    @Test
    @DisplayName("the holder receives a release request once, and after its release a waiter acquires")
    void aHolderCanReleaseOnRequest() {
        List<String> events = new CopyOnWriteArrayList<>();
        LockLease lease = listened(events).take(name, lasting());
        List<String> asked = new CopyOnWriteArrayList<>();
        lease.whenReleaseRequested().thenAccept(by -> {
            asked.add(by);
            lease.releaseAsync();
        });
        CompletionStage<LockLease> next = peer().lock(name, lasting()).acquireAsync();
        assertThat(await(watcher().locks().inspector().requestReleaseAsync(Kind.LOCK, name, "anna of operations")))
                .isTrue();
        await(next).close();
        assertThat(asked).containsExactly("anna of operations");
        fixture.eventually("the listener hears", () -> !events.isEmpty());
        assertThat(events).containsExactly("lock '" + name + "' anna of operations");
    }

    /** A client that records each release request. */
    private Peer listened(List<String> events) {
        return peer(builder -> builder.listener(new LockListener() {
            @Override
            public void askedToYield(Subject subject, String by) {
                events.add(subject + " " + by);
            }
        }));
    }

    @Test
    void aHolderCanIgnoreARequestAndReceivesItOnce() {
        List<String> events = new CopyOnWriteArrayList<>();
        LockLease lease = listened(events).take(name, lasting());
        Inspector inspector = watcher().locks().inspector();
        await(inspector.requestReleaseAsync(Kind.LOCK, name, "anna"));
        assertThat(await(lease.whenReleaseRequested())).isEqualTo("anna");
        fixture.eventually("the listener hears", () -> !events.isEmpty());
        await(inspector.requestReleaseAsync(Kind.LOCK, name, "bert"));
        fixture.passes(leases(0.5));
        assertThat(await(lease.whenReleaseRequested())).isEqualTo("anna");
        assertThat(events).containsExactly("lock '" + name + "' anna");
        assertThat(lease.isHeld()).isTrue();
        assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
    }

    @Test
    void allHoldersOfPermitsReceiveARequestAndNoOtherHolder() {
        Peer peer = peer();
        PermitLease one = await(peer.semaphore(name, 3, lasting()).acquireAsync(1));
        PermitLease two = await(peer().semaphore(name, 3, lasting()).acquireAsync(2));
        Lease other = peer.take(name, lasting());
        await(watcher().locks().inspector().requestReleaseAsync(Kind.SEMAPHORE, name, "anna"));
        assertThat(await(one.whenReleaseRequested())).isEqualTo("anna");
        assertThat(await(two.whenReleaseRequested())).isEqualTo("anna");
        assertThat(isDone(other.whenReleaseRequested())).isFalse();
    }

    @Test
    void noRequestIsSentIfNobodyHolds() {
        assertThat(await(watcher().locks().inspector().requestReleaseAsync(Kind.LOCK, name, "anna")))
                .isFalse();
    }
}
