package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Timeout;

/** Base of tests with one client on a {@link ScriptedStore}, in virtual time and on one thread. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class Scripted {

    static final Duration LEASE = Duration.ofSeconds(30);
    static final Duration CLAIM = Duration.ofMillis(50);
    static final Duration PATIENCE = Duration.ofSeconds(5);
    static final String NAME = "invoice:42";
    static final LeaseOptions AUTOMATIC = LeaseOptions.defaults().withDuration(LEASE);
    static final LeaseOptions MANUAL = AUTOMATIC.withRenewal(LeaseOptions.Renewal.MANUAL);

    final VirtualTime time = new VirtualTime();
    final ScriptedStore store = new ScriptedStore();
    final List<LockListener.Arrival> arrivals = new ArrayList<>();
    final List<Throwable> renewalFailures = new ArrayList<>();
    final Locks locks = Locks.builder(store)
            .time(time)
            .callbacks(new Trampoline())
            .patience(PATIENCE)
            .listener(new LockListener() {
                @Override
                public void acquired(Subject subject, Lease lease, Duration waited, Arrival arrival) {
                    arrivals.add(arrival);
                }

                @Override
                public void renewalFailed(Subject subject, Throwable cause) {
                    renewalFailures.add(cause);
                }
            })
            .build();

    static Duration millis(long millis) {
        return Duration.ofMillis(millis);
    }

    /** The certain rest of a lease whose request was sent {@code since} ago. */
    static Duration certain(Duration lease, Duration since) {
        return lease.minus(lease.dividedBy(100)).minusMillis(2).minus(since);
    }

    void after(Duration duration) {
        time.advance(duration);
    }

    CompletableFuture<LockLease> acquire(LeaseOptions options) {
        return locks.lock(NAME, options).acquireAsync().toCompletableFuture();
    }

    /** A lease that was granted at once, with this grant number. */
    LockLease held(LeaseOptions options, long grant) {
        CompletableFuture<LockLease> stage = acquire(options);
        store.next("acquire").granted(grant);
        return got(stage);
    }

    static <T> T got(CompletionStage<T> stage) {
        assertThat(stage.toCompletableFuture()).isCompleted();
        return stage.toCompletableFuture().join();
    }

    static boolean isLost(LockLease lease, LossCause cause) {
        return lease.whenLost().toCompletableFuture().getNow(null) == cause && !lease.isHeld();
    }
}
