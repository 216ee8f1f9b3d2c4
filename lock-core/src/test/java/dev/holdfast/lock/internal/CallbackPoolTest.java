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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs on one thread, in virtual time. A task that throws {@link CancellationException} stands for one that blocks. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CallbackPoolTest {

    private static final long NO_LIMIT = Duration.ofDays(1).toNanos();
    private static final long BATCH = 1;

    private final VirtualTime time = new VirtualTime();
    private final long begin = time.nanos();
    private final Threads threads = new Threads();
    private final Deque<Runnable> starter = new ArrayDeque<>();
    private final List<Integer> ran = new ArrayList<>();
    private boolean starterFails;
    private final CallbackPool pool =
            new CallbackPool(threads, this::wakeStarter, time, nanos -> time.advance(Duration.ofNanos(nanos)));

    private final class Threads extends ThreadPoolExecutor {

        int size;
        int failures;
        Duration work = Duration.ofDays(1);

        Threads() {
            super(0, Integer.MAX_VALUE, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
        }

        @Override
        public int getPoolSize() {
            return size;
        }

        @Override
        public void execute(Runnable worker) {
            if (failures-- > 0) throw new OutOfMemoryError("unable to create native thread");
            size++;
            resume(worker);
        }

        /** A worker that runs again skips its first task, which is claimed, and drains the queue. */
        private void resume(Runnable worker) {
            try {
                worker.run();
                size--;
            } catch (CancellationException blocked) {
                time.schedule(work.toNanos(), () -> resume(worker));
            }
        }
    }

    private void wakeStarter(Runnable task) {
        if (starterFails) throw new OutOfMemoryError("unable to create native thread");
        if (starter.isEmpty()) starter.add(task);
    }

    private void runStarter() {
        while (!starter.isEmpty()) starter.remove().run();
    }

    private Runnable blocking(Runnable first) {
        return () -> {
            first.run();
            throw new CancellationException();
        };
    }

    private long millis() {
        return Duration.ofNanos(time.nanos() - begin).toMillis();
    }

    private void enqueueQuickTasks(int count) {
        for (int i = 1; i <= count; i++) {
            int number = i;
            pool.enqueue(() -> ran.add(number), BATCH, NO_LIMIT);
        }
    }

    /** The following tasks are paced. */
    private void beginBatch() {
        for (int i = 0; i < 16; i++) pool.enqueue(() -> {}, BATCH, NO_LIMIT);
    }

    /** Queues blocking tasks in a large pool, and returns how many start without a pause. */
    private long startedAtOnce(int count, long caller) {
        threads.size = 1_000;
        long queuedAt = millis();
        List<Long> starts = new ArrayList<>();
        for (int i = 0; i < count; i++) pool.enqueue(blocking(() -> starts.add(millis())), caller, NO_LIMIT);
        runStarter();
        assertThat(starts).hasSize(count);
        return starts.stream().filter(start -> start == queuedAt).count();
    }

    @Test
    void aCallerIsPacedOnlyWhileItHasOverSixteenTasksInTheQueue() {
        assertThat(startedAtOnce(40, BATCH)).isEqualTo(16);
        assertThat(startedAtOnce(40, BATCH)).isEqualTo(16);
    }

    @Test
    void tasksThatAreNeverPacedDoNotMakeABatch() {
        for (int i = 0; i < 100; i++) pool.enqueue(() -> {}, BATCH, 0);
        assertThat(startedAtOnce(16, BATCH)).isEqualTo(16);
    }

    @Test
    void aSingleCallIsNotOvertakenByTheLaterTasksOfABatch() {
        threads.size = 1_000;
        List<Long> starts = new ArrayList<>();
        for (int i = 0; i < 500; i++) pool.enqueue(blocking(() -> {}), BATCH, NO_LIMIT);
        pool.enqueue(() -> starts.add(millis()), BATCH + 1, NO_LIMIT);
        for (int i = 0; i < 500; i++) pool.enqueue(blocking(() -> {}), BATCH, NO_LIMIT);
        runStarter();
        assertThat(starts).containsExactly(0L);
        assertThat(millis()).isGreaterThan(1_000);
    }

    @Test
    void aReleaseDoesNotWaitBehindTheSingleCallsOfManyCallers() {
        threads.size = 1_000;
        for (int caller = 0; caller < 500; caller++) pool.enqueue(blocking(() -> ran.add(1)), caller, NO_LIMIT);
        pool.enqueue(() -> ran.add(0), BATCH, 0);
        runStarter();
        assertThat(ran).hasSize(501).startsWith(0);
    }

    @Test
    void onlyTheStarterStartsThreadsAndPacesThoseOfALargePool() {
        List<Long> starts = new ArrayList<>();
        for (int i = 0; i < 300; i++) pool.enqueue(blocking(() -> starts.add(millis())), BATCH, NO_LIMIT);
        assertThat(threads.size).isZero();

        runStarter();
        assertThat(starts).hasSize(300);
        assertThat(starts.subList(254, 259)).containsExactly(0L, 0L, 2L, 4L, 6L);
    }

    @Test
    void theNewestTaskOfABatchStartsFirstAndEveryFourthIsTheOldest() {
        beginBatch();
        enqueueQuickTasks(8);
        runStarter();
        assertThat(ran).containsExactly(8, 7, 6, 1, 5, 4, 3, 2);
    }

    @Test
    void aThousandTasksASecondWithHalfASecondOfWorkEachKeepUp() {
        threads.work = Duration.ofMillis(500);
        List<Long> waits = new ArrayList<>();
        for (int second = 0; second < 10; second++)
            for (int tick = 0; tick < 100; tick++)
                time.schedule(Duration.ofMillis(second * 1_000L + tick * 10L).toNanos(), () -> {
                    long queuedAt = millis();
                    for (int i = 0; i < 10; i++)
                        pool.enqueue(blocking(() -> waits.add(millis() - queuedAt)), BATCH, NO_LIMIT);
                });
        while (millis() < 11_000) {
            runStarter();
            time.advance(Duration.ofMillis(1));
        }
        assertThat(waits).hasSize(10_000).allMatch(wait -> wait < 500);
        assertThat(waits.subList(5_000, 10_000)).allMatch(wait -> wait < 100);
    }

    @Test
    void aBurstOfOverdueTasksDoesNotStopTheOthers() {
        threads.size = 1_000;
        pool.enqueue(blocking(() -> ran.add(0)), BATCH, NO_LIMIT);
        for (int i = 0; i < 100; i++) pool.enqueue(blocking(() -> threadStartTakesHalfAMillisecond(1)), BATCH, 0);
        runStarter();
        assertThat(ran).hasSize(101);
        assertThat(ran.indexOf(0)).isBetween(1, 20);
    }

    private void threadStartTakesHalfAMillisecond(int number) {
        ran.add(number);
        time.advance(Duration.ofNanos(500_000));
    }

    @Test
    void aTaskWhoseThreadCannotStartStaysQueuedForTheWorkers() {
        threads.work = Duration.ofMillis(50);
        pool.enqueue(blocking(() -> {}), BATCH, NO_LIMIT);
        runStarter();

        threads.failures = Integer.MAX_VALUE;
        enqueueQuickTasks(3);
        runStarter();
        assertThat(ran).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void aTaskRunsElsewhereIfNoThreadStartsAndNoWorkerMakesProgress() {
        threads.failures = Integer.MAX_VALUE;
        CompletableFuture<String> thread = new CompletableFuture<>();
        pool.enqueue(() -> thread.complete(Thread.currentThread().getName()), BATCH, NO_LIMIT);
        runStarter();
        assertThat(thread.join()).startsWith("holdfast-refused-callback");
    }

    @Test
    void aTaskThatWasRejectedForLackOfAStarterNeverRuns() {
        starterFails = true;
        assertThatThrownBy(() -> pool.enqueue(() -> ran.add(0), BATCH, 0)).isInstanceOf(OutOfMemoryError.class);
        starterFails = false;
        enqueueQuickTasks(1);
        runStarter();
        assertThat(ran).containsExactly(1);
    }

    @Test
    void aTaskInheritsNoInterrupt() {
        List<Boolean> interrupted = new ArrayList<>();
        pool.enqueue(() -> Thread.currentThread().interrupt(), BATCH, NO_LIMIT);
        pool.enqueue(() -> interrupted.add(Thread.interrupted()), BATCH, NO_LIMIT);
        runStarter();
        assertThat(interrupted).containsExactly(false);
    }
}
