package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Threads are only recorded here. One that the test does not run stands for a blocked worker. */
class GrantExecutorTest {

    private final VirtualTime time = new VirtualTime();
    private final Deque<Runnable> threads = new ArrayDeque<>();
    private final List<Integer> ran = new ArrayList<>();
    private boolean rejects;
    private final GrantExecutor executor = new GrantExecutor(2, this::start, time);

    private void start(Runnable thread) {
        if (rejects) throw new RejectedExecutionException();
        threads.add(thread);
    }

    private void submit(int count) {
        for (int i = 0; i < count; i++) {
            int number = i;
            executor.execute(() -> ran.add(number));
        }
    }

    private int workersAddedIn(int millis) {
        int initial = threads.size();
        for (int elapsed = 0; elapsed < millis; elapsed += 100) {
            int before = threads.size();
            time.advance(Duration.ofMillis(100));
            assertThat(threads.size() - before)
                    .as("threads started by the timer")
                    .isLessThanOrEqualTo(1);
            if (threads.size() > before) threads.removeLast().run();
        }
        return threads.size() - initial;
    }

    @Test
    void aBatchRunsInOrderOnTheFixedWorkers() {
        submit(20_000);
        assertThat(threads).hasSize(2);
        threads.remove().run();
        assertThat(ran).hasSize(20_000).isSorted();
        assertThat(workersAddedIn(2_000)).isZero();
        assertThat(time.pending()).isZero();
    }

    @Test
    void workersAreAddedAtAGrowingRateWhileTheOldestGrantHasWaitedForASecond() {
        submit(1_000);
        assertThat(workersAddedIn(900)).isZero();
        assertThat(workersAddedIn(1_000)).isEqualTo(30);
        assertThat(workersAddedIn(1_000)).isEqualTo(80);
        assertThat(workersAddedIn(1_000)).isEqualTo(130);

        threads.remove().run();
        submit(1_000);
        assertThat(workersAddedIn(1_900)).as("the next backlog").isEqualTo(30);
    }

    @Test
    void aThousandGrantsASecondWithHalfASecondOfWorkEachCatchUp() {
        SteadyLoad load = new SteadyLoad();
        int millis = 0;
        do {
            load.grant();
            time.advance(Duration.ofMillis(1));
        } while (load.backlog > 0 && ++millis < 15_000);
        assertThat(load.backlog).isZero();
    }

    /**
     * Work in virtual time: a continuation unwinds its worker, which resumes 500 ms later. That would free a fixed worker's permit,
     * so the added workers carry the whole load.
     */
    private final class SteadyLoad {

        private final GrantExecutor grants = new GrantExecutor(0, this::resume, time);
        private int backlog;

        void grant() {
            backlog++;
            grants.execute(() -> {
                backlog--;
                throw new CancellationException();
            });
        }

        private void resume(Runnable worker) {
            try {
                if (backlog > 0) worker.run();
            } catch (CancellationException working) {
                time.schedule(Duration.ofMillis(500).toNanos(), () -> resume(worker));
            }
        }
    }

    @Test
    void aRejectedContinuationDoesNotRunAndCostsNoWorker() {
        rejects = true;
        assertThatThrownBy(() -> submit(1)).isInstanceOf(RejectedExecutionException.class);
        rejects = false;
        submit(2);
        assertThat(threads).hasSize(2);
        threads.remove().run();
        assertThat(ran).containsExactly(0, 1);
    }

    @Test
    void aContinuationInheritsNoInterrupt() {
        List<Boolean> interrupted = new ArrayList<>();
        executor.execute(() -> Thread.currentThread().interrupt());
        executor.execute(() -> interrupted.add(Thread.interrupted()));
        threads.remove().run();
        assertThat(interrupted).containsExactly(false);
    }
}
