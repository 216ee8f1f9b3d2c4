package dev.holdfast.lock.contract;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.NotAcquiredException;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code acquireWithin} returns a held lease, or throws and holds nothing. */
public abstract class BoundedWaitContract extends Contract {

    private static final Duration WAIT = Duration.ofHours(1);

    private interface Acquisition {
        AutoCloseable within(Duration wait) throws InterruptedException;
    }

    @Test
    void aLockIsAcquiredOrRefused() throws Exception {
        isExclusive(name, peer().lock(name, lasting())::acquireWithin);
    }

    @Test
    void aPlainLockIsAcquiredOrRefused() throws Exception {
        try (Locks locks = fixture.client(fixture.store()).build()) {
            // The ACL of the shared Redis permits only such keys.
            var lock = locks.plainLock("holdfast:{" + name + "}:lock").withOptions(lasting());
            isExclusive(lock.key(), lock::acquireWithin);
        }
    }

    @Test
    void aMultiLockIsAcquiredOrRefused() throws Exception {
        var both = peer().locks().all(name + "-b", name + "-a").withOptions(lasting());
        isExclusive("[" + name + "-a, " + name + "-b]", both::acquireWithin);
    }

    @Test
    void aRefusedMultiLockHoldsNoneOfItsLocks() throws Exception {
        var both = peer().locks().all(name + "-a", name + "-b").withOptions(lasting());
        try (var _ = peer().take(name + "-b", lasting())) {
            assertThat(call(() -> both.acquireWithin(leases(0.1))).failure()).isInstanceOf(NotAcquiredException.class);
            becomesFree(name + "-a");
        }
    }

    @Test
    void aSemaphoreGivesOnePermit() throws Exception {
        var semaphore = peer().semaphore(name, 3, lasting());
        try (var _ = semaphore.tryAcquire(2).orElseThrow()) {
            isExclusive(name, semaphore::acquireWithin);
        }
    }

    @Test
    void aSemaphoreGivesAllRequestedPermitsOrNone() throws Exception {
        var semaphore = peer().semaphore(name, 3, lasting());
        isExclusive(name, wait -> semaphore.acquireWithin(2, wait));
    }

    private void isExclusive(String busyName, Acquisition acquisition) throws Exception {
        Call<AutoCloseable> next;
        try (var _ = call(() -> acquisition.within(ZERO)).get()) {
            for (Duration wait : List.of(ZERO, leases(0.1))) {
                long began = fixture.time().nanos();
                assertThat(call(() -> acquisition.within(wait)).failure())
                        .isInstanceOfSatisfying(
                                NotAcquiredException.class,
                                busy -> assertThat(busy.name()).isEqualTo(busyName));
                assertThat(since(began)).isGreaterThanOrEqualTo(wait);
            }
            next = call(() -> acquisition.within(WAIT));
            fixture.during(leases(0.1), "the next caller waits", () -> !next.isDone());
        }
        next.get().close();
    }

    @Test
    void anOutageIsNotReportedAsABusyLock() throws Exception {
        Peer peer = peer(settings -> settings.patience(leases(0.1)));
        peer.wire().fault(Fault.REFUSED);
        assertThat(call(() -> peer.lock(name).acquireWithin(leases(0.1))).failure())
                .isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void anInterruptEndsTheWait() throws Exception {
        Peer waiter = peer();
        try (var _ = peer().take(name, lasting())) {
            Call<Lease> waiting = call(() -> waiter.lock(name, lasting()).acquireWithin(WAIT));
            awaitFirstAnswer(waiter);
            waiting.thread().interrupt();
            assertThat(waiting.failure()).isInstanceOf(InterruptedException.class);
        }
        becomesFree(name);
    }

    @Test
    void anInvalidWaitSendsNothing() {
        Peer peer = peer();
        assertThatIllegalArgumentException().isThrownBy(() -> peer.lock(name).acquireWithin(Duration.ofDays(366)));
        assertThat(peer.wire().calls()).isEmpty();
    }
}
