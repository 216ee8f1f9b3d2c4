package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.testing.FailingTime;
import dev.holdfast.lock.testing.FailingTime.InjectedError;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A release that throws and cannot even schedule its retry, as with a full heap. */
@Timeout(60)
@Tag("long")
class FailedReleaseTest {

    /** Half of the default lease: after the first renewal, and before the expiry. */
    private static final Duration PAST_RENEWAL = Duration.ofSeconds(15);

    enum Primitive {
        LOCK,
        PLAIN,
        PERMIT,
        WRITE
    }

    private final VirtualTime time = new VirtualTime();
    private final FailingTime failing = new FailingTime(time);
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    private final Locks locks =
            Locks.builder(store).time(failing).callbacks(this::later).build();
    private final Locks other =
            Locks.builder(store).time(time).callbacks(this::later).build();

    @ParameterizedTest
    @EnumSource
    void theNextRenewalRepeatsTheRelease(Primitive primitive) {
        Lease lease = settled(acquire(primitive, locks)).join();
        CompletableFuture<?> waiter = settled(acquire(primitive, other));
        failToRelease(lease);
        assertThat(waiter).isNotDone();

        time.advance(PAST_RENEWAL);

        assertThat(waiter).isCompleted();
        assertThat(lease.isHeld()).isFalse();
        assertThat(settled(lease.releaseAsync())).isCompletedWithValue(ReleaseOutcome.RELEASED);
    }

    @Test
    void anotherReaderKeepsItsLock() {
        Lease failed =
                settled(locks.readWriteLock("a").readLock().acquireAsync()).join();
        Lease reading =
                settled(locks.readWriteLock("a").readLock().acquireAsync()).join();
        CompletableFuture<?> writer = settled(acquire(Primitive.WRITE, other));
        failToRelease(failed);

        time.advance(Duration.ofMinutes(2));

        assertThat(reading.isHeld()).isTrue();
        assertThat(writer).isNotDone();
        assertThat(settled(reading.releaseAsync())).isCompletedWithValue(ReleaseOutcome.RELEASED);
        time.advance(Duration.ofSeconds(1));
        assertThat(writer).isCompleted();
    }

    @Test
    void aRetryByTheCallerReleasesAtOnceAndTheNextHolderKeepsTheLock() {
        Lease failed = settled(acquire(Primitive.LOCK, locks)).join();
        CompletableFuture<? extends Lease> next = settled(acquire(Primitive.LOCK, locks));
        failToRelease(failed);

        assertThat(settled(failed.releaseAsync())).isCompletedWithValue(ReleaseOutcome.RELEASED);
        assertThat(next).isCompleted();
        time.advance(Duration.ofMinutes(2));
        assertThat(next.join().isHeld()).isTrue();
    }

    private void failToRelease(Lease lease) {
        failing.failEveryCall(true);
        assertThatThrownBy(lease::releaseAsync).isInstanceOf(InjectedError.class);
        failing.failEveryCall(false);
    }

    private static CompletionStage<? extends Lease> acquire(Primitive primitive, Locks client) {
        return switch (primitive) {
            case LOCK -> client.lock("a").acquireAsync();
            case PLAIN -> client.plainLock("a").acquireAsync();
            case PERMIT -> client.semaphore("a", 1).acquireAsync();
            case WRITE -> client.readWriteLock("a").writeLock().acquireAsync();
        };
    }

    private <T> CompletableFuture<T> settled(CompletionStage<T> stage) {
        time.settle();
        return stage.toCompletableFuture();
    }

    private void later(Runnable task) {
        time.schedule(0, task);
    }
}
