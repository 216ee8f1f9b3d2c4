package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.election.Leader;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.election.LeaderObserver;
import dev.holdfast.lock.internal.Randomness;
import dev.holdfast.lock.meeting.Meetings;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.memory.InMemoryMeetingStore;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The timer's thread gets an error where none is expected, as when memory is short for a moment. */
@Tag("long")
class FailingTimerTest {

    private static final LeaseOptions TWO_SECONDS = LeaseOptions.defaults().withDuration(Duration.ofSeconds(2));

    private final VirtualTime time = new VirtualTime();
    private final FailingTime failing = new FailingTime();
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);
    private final Locks locks =
            Locks.builder(store).time(failing).callbacks(new Trampoline()).build();

    private final class FailingTime implements TimeSource, Randomness.Seeded {

        private boolean always;

        /** The number of the call that fails, from 1; none if it is not above 0. */
        private int next;

        private void fail() {
            if (always || --next == 0) throw new InternalError("what memory that is short looks like");
        }

        @Override
        public RandomGenerator random() {
            return time.random();
        }

        @Override
        public long nanos() {
            fail();
            return time.nanos();
        }

        @Override
        public long wallMillis() {
            return time.wallMillis();
        }

        @Override
        public Subscription schedule(long delayNanos, Runnable task) {
            if (!always) fail();
            return time.schedule(delayNanos, () -> run(task));
        }

        /** As the system's timer does. */
        private static void run(Runnable task) {
            try {
                task.run();
            } catch (Throwable e) {
                // Nobody hears of it.
            }
        }
    }

    private void failFor(Duration duration) {
        failing.always = true;
        time.advance(duration);
        failing.always = false;
    }

    @Test
    @DisplayName("leases are renewed when the errors are over, and so are later ones")
    void renewalsGoOn() throws InterruptedException {
        LockLease before = locks.lock("before", TWO_SECONDS).acquire();
        failFor(Duration.ofSeconds(1));
        LockLease after = locks.lock("after", TWO_SECONDS).acquire();
        time.advance(Duration.ofMinutes(1));
        assertThat(before.isHeld()).isTrue();
        assertThat(after.isHeld()).isTrue();
    }

    @Test
    @DisplayName("a lease that ended meanwhile is told to be lost")
    void theLossIsTold() throws InterruptedException {
        LockLease lease = locks.lock("lost", TWO_SECONDS).acquire();
        failFor(Duration.ofSeconds(5));
        time.advance(Duration.ofMillis(100));
        assertThat(lease.whenLost().toCompletableFuture()).isCompletedWithValue(LossCause.EXPIRED);
    }

    static IntStream calls() {
        return IntStream.range(0, 250);
    }

    @ParameterizedTest
    @MethodSource("calls")
    @DisplayName("wherever it hits, one error ends neither a wait, nor an election, nor an observation")
    void everythingGoesOn(int call) throws Exception {
        LockLease held = locks.lock("busy", TWO_SECONDS).acquire();
        CompletableFuture<?> waiting = locks.lock("busy", TWO_SECONDS)
                .acquireAsync()
                .thenCompose(LockLease::releaseAsync)
                .toCompletableFuture();
        Locks others =
                Locks.builder(store).time(failing).callbacks(new Trampoline()).build();
        CompletableFuture<?> elsewhere = others.lock("busy", TWO_SECONDS)
                .acquireAsync()
                .thenCompose(LockLease::releaseAsync)
                .toCompletableFuture();
        LeaderElection election = LeaderElection.builder(locks.lock("leader", TWO_SECONDS))
                .time(failing)
                .callbacks(new Trampoline())
                .build();
        election.campaign();
        LeaderObserver observer = LeaderObserver.builder(() -> CompletableFuture.completedFuture(
                        election.isLeader()
                                ? Optional.of(new Leader(election.epoch().orElseThrow(), "me", Optional.empty()))
                                : Optional.empty()))
                .time(failing)
                .callbacks(new Trampoline())
                .start();
        Meetings meetings = Meetings.builder(new InMemoryMeetingStore(time))
                .time(failing)
                .callbacks(new Trampoline())
                .build();
        CompletableFuture<Void> open = meetings.latch("open", 1).awaitAsync().toCompletableFuture();
        time.advance(Duration.ofSeconds(1));
        long epoch = election.epoch().orElseThrow();
        failing.next = call;
        time.advance(Duration.ofSeconds(3));
        locks.inspector().forceReleaseAsync(Kind.LOCK, "leader", "test");
        held.releaseAsync();
        time.advance(Duration.ofSeconds(10));
        assertThat(waiting).isCompleted();
        assertThat(elsewhere).isCompleted();
        assertThat(election.epoch()).isPresent();
        assertThat(election.epoch().orElseThrow()).isGreaterThan(epoch);
        assertThat(observer.lastSeen())
                .map(Leader::epoch)
                .hasValue(election.epoch().orElseThrow());
        meetings.latch("open", 1).countDown("me");
        time.advance(Duration.ofSeconds(10));
        assertThat(open).isCompleted();
    }
}
