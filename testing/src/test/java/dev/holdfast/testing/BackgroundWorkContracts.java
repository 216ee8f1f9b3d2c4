package dev.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.counter.BufferedCounter;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.sequence.Sequencer;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.election.LeaderObserver;
import dev.holdfast.lock.election.LeaderSource;
import dev.holdfast.saga.Saga;
import dev.holdfast.saga.SagaRunner;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Nested;

/** The library's background loops. A new one gets a class here. */
class BackgroundWorkContracts {

    @Nested
    class StreamWatch extends BackgroundWorkContract {

        private final List<String> handled = new CopyOnWriteArrayList<>();

        /** The watch ends if the sequencer is garbage-collected. */
        private Sequencer<String> stream;

        @Override
        void start() {
            stream = Sequencer.on(counters, NAME, Codec.text(), event -> handled.add(event.event()));
        }

        @Override
        void createWork() throws Exception {
            Sequencer<String> other = Sequencer.on(otherCounters, NAME, Codec.text(), event -> {
                if (event.sequence() == 2) throw new IllegalStateException("this process is going down");
            });
            runBlocking(() -> {
                other.offer(2, PAYLOAD);
                other.offer(1, PAYLOAD);
                other.close();
            });
        }

        @Override
        boolean isDone() {
            return stream != null && handled.equals(List.of(PAYLOAD));
        }
    }

    @Nested
    class SagaRecovery extends BackgroundWorkContract {

        private final AtomicBoolean isShuttingDown = new AtomicBoolean(true);
        private final AtomicBoolean shipped = new AtomicBoolean();
        private final Saga<String> saga = Saga.named(NAME, Codec.text())
                .step(
                        "ship",
                        (order, call) -> {
                            if (isShuttingDown.getAndSet(false)) throw new InterruptedException();
                            shipped.set(true);
                            return order;
                        },
                        Saga.Compensation.none())
                .build();
        private Runnable recovery;

        @Override
        void start() {
            recovery =
                    SagaRunner.builder(locks, counters, saga).time(time).build().recovery();
        }

        @Override
        void createWork() throws Exception {
            SagaRunner<String> other = SagaRunner.on(otherLocks, otherCounters, saga);
            runBlocking(() ->
                    assertThatThrownBy(() -> other.run("order-1", PAYLOAD)).isInstanceOf(InterruptedException.class));
        }

        @Override
        void pass(Duration duration) throws Exception {
            for (long end = time.elapsedNanos() + duration.toNanos(); time.elapsedNanos() < end; ) {
                runBlocking(recovery);
                time.advance(Duration.ofSeconds(2));
            }
        }

        @Override
        boolean isDone() {
            return shipped.get();
        }
    }

    @Nested
    class WaitingCandidate extends BackgroundWorkContract {

        private LockLease leader;
        private LeaderElection election;

        @Override
        void start() throws Exception {
            runBlocking(() -> leader = otherLocks.lock(NAME).tryAcquire().orElseThrow());
            election = LeaderElection.builder(locks.lock(NAME))
                    .time(time)
                    .callbacks(callbacks)
                    .build();
            election.campaign();
        }

        @Override
        void createWork() throws Exception {
            runBlocking(leader::release);
        }

        @Override
        boolean isDone() {
            return election.isLeader();
        }
    }

    @Nested
    class DeposedLeader extends BackgroundWorkContract {

        private LeaderElection election;

        @Override
        void start() {
            election = LeaderElection.builder(locks.lock(NAME))
                    .time(time)
                    .callbacks(callbacks)
                    .build();
            election.campaign();
        }

        @Override
        void createWork() {
            // The lease expires during the fault.
        }

        @Override
        boolean isDone() {
            return election.isLeader();
        }
    }

    @Nested
    class Observer extends BackgroundWorkContract {

        private LeaderObserver observer;
        private LockLease leader;

        @Override
        void start() {
            observer = LeaderObserver.builder(LeaderSource.of(locks.inspector(), NAME))
                    .time(time)
                    .callbacks(callbacks)
                    .start();
        }

        @Override
        void createWork() throws Exception {
            runBlocking(() -> leader = otherLocks.lock(NAME).tryAcquire().orElseThrow());
        }

        @Override
        boolean isDone() {
            return leader.isHeld() && observer.lastSeen().isPresent();
        }
    }

    @Nested
    class Flush extends BackgroundWorkContract {

        private BufferedCounter views;

        @Override
        void start() {
            views = counters.buffered(NAME);
        }

        @Override
        void createWork() {
            views.add(5);
        }

        @Override
        boolean isDone() {
            var stored = otherCounters.counter(NAME).getAsync().toCompletableFuture();
            time.settle();
            // A flush that outlasts its session is not repeated, but accounted for.
            return stored.join() + views.unaccounted() == 5 && views.pending() == 0;
        }
    }
}
