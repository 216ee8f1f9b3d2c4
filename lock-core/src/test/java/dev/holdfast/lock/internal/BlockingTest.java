package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BlockingTest {

    private final CompletableFuture<Integer> stage = new CompletableFuture<>();

    @AfterEach
    void clearTheFlag() {
        Thread.interrupted();
    }

    @Test
    void returnsTheValueOfAStageCompletedWhileWaiting() throws Exception {
        FutureTask<Integer> join = waiting(() -> Blocking.join(stage));
        FutureTask<Integer> interruptibly = waiting(() -> Blocking.interruptibly(stage));
        FutureTask<Boolean> atMost = waiting(() -> Blocking.atMost(Duration.ofDays(1), stage));
        stage.complete(7);
        assertThat(join.get()).isEqualTo(7);
        assertThat(interruptibly.get()).isEqualTo(7);
        assertThat(atMost.get()).isTrue();
    }

    @Test
    void throwsTheFailureOfTheStage() throws Exception {
        FutureTask<Integer> join = waiting(() -> Blocking.join(stage));
        IllegalStateException failure = new IllegalStateException("a fault of the test");
        stage.completeExceptionally(failure);
        assertThatThrownBy(join::get)
                .cause()
                .isInstanceOf(CompletionException.class)
                .hasCause(failure);
        assertThatThrownBy(() -> Blocking.interruptibly(stage)).hasCause(failure);
        assertThatThrownBy(() -> Blocking.result(stage)).hasCause(failure);
    }

    @Test
    void anInterruptEndsOnlyAnInterruptibleWait() throws Exception {
        Thread[] threads = new Thread[2];
        AtomicBoolean flag = new AtomicBoolean();
        FutureTask<Integer> join = waiting(threads, 0, () -> {
            int value = Blocking.join(stage);
            flag.set(Thread.currentThread().isInterrupted());
            return value;
        });
        FutureTask<Integer> interruptibly = waiting(threads, 1, () -> Blocking.interruptibly(stage));
        threads[1].interrupt();
        assertThatThrownBy(interruptibly::get).hasCauseInstanceOf(InterruptedException.class);
        threads[0].interrupt();
        Awaitility.await().until(() -> !threads[0].isInterrupted());
        stage.complete(7);
        assertThat(join.get()).isEqualTo(7);
        assertThat(flag).isTrue();
    }

    @Test
    void aCompleteStageReturnsAtOnceEvenWhenInterrupted() throws Exception {
        stage.complete(7);
        Thread.currentThread().interrupt();
        assertThat(Blocking.interruptibly(stage)).isEqualTo(7);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void waitsNoLongerThanItsTimeout() {
        Thread.currentThread().interrupt();
        assertThat(Blocking.atMost(Duration.ofMillis(1), stage)).isFalse();
        assertThat(Blocking.atMost(Duration.ofMillis(-1), stage)).isFalse();
        assertThat(Thread.interrupted()).isTrue();
        assertThatThrownBy(() -> Blocking.result(stage)).isInstanceOf(IllegalStateException.class);
    }

    /** As {@link CompletableFuture#join} does: one of the queued tasks would be run by the thread that waits. */
    @Test
    void aWaitingWorkerRunsNoOtherTaskOnItsStack() throws Exception {
        assumeTrue(ForkJoinPool.getCommonPoolParallelism() > 1, "the common pool has only one worker");
        AtomicReference<Thread> waiting = new AtomicReference<>();
        AtomicBoolean nested = new AtomicBoolean();
        CompletableFuture<Integer> waited = CompletableFuture.supplyAsync(() -> {
            CompletableFuture<?>[] others = new CompletableFuture<?>[100];
            for (int i = 0; i < others.length; i++)
                others[i] = CompletableFuture.runAsync(() -> {
                    if (Thread.currentThread() == waiting.get()) nested.set(true);
                });
            CompletableFuture.allOf(others).thenRun(() -> stage.complete(7));
            waiting.set(Thread.currentThread());
            int value = Blocking.join(stage);
            waiting.set(null);
            return value;
        });
        assertThat(waited.get(30, TimeUnit.SECONDS)).isEqualTo(7);
        assertThat(nested).isFalse();
    }

    /** Otherwise a holder that needs the pool would never be done. */
    @Test
    void aWaitingPoolWorkerIsReplaced() throws Exception {
        ForkJoinPool one = new ForkJoinPool(1);
        try {
            FutureTask<Integer> waits = new FutureTask<>(() -> Blocking.join(stage));
            one.execute(waits);
            one.execute(() -> stage.complete(7));
            assertThat(waits.get(30, TimeUnit.SECONDS)).isEqualTo(7);
        } finally {
            one.shutdownNow();
        }
    }

    @Test
    void aWorkerWaitsEvenIfItsPoolCannotReplaceIt() throws Exception {
        ForkJoinPool full = new ForkJoinPool(
                1, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, true, 1, 1, 1, null, 60, TimeUnit.SECONDS);
        assertThat(waitedIn(full)).isEqualTo(7);
    }

    @Test
    void aWorkerWaitsEvenIfTheMachineHasNoMoreThreads() throws Exception {
        AtomicBoolean first = new AtomicBoolean(true);
        ForkJoinPool poor = new ForkJoinPool(
                1,
                pool -> {
                    if (!first.getAndSet(false)) throw new OutOfMemoryError("unable to create native thread");
                    return new ForkJoinWorkerThread(pool) {};
                },
                null,
                true);
        assertThat(waitedIn(poor)).isEqualTo(7);
    }

    private int waitedIn(ForkJoinPool pool) throws InterruptedException, ExecutionException {
        try {
            Thread[] worker = new Thread[1];
            FutureTask<Integer> waits = new FutureTask<>(() -> {
                worker[0] = Thread.currentThread();
                return Blocking.join(stage);
            });
            pool.execute(waits);
            Awaitility.await().until(() -> worker[0] != null && worker[0].getState() == Thread.State.WAITING);
            stage.complete(7);
            return waits.get();
        } finally {
            pool.shutdownNow();
        }
    }

    private static <T> FutureTask<T> waiting(Callable<T> wait) {
        return waiting(new Thread[1], 0, wait);
    }

    /** On a thread of its own, which waits when this returns. */
    private static <T> FutureTask<T> waiting(Thread[] threads, int number, Callable<T> wait) {
        FutureTask<T> task = new FutureTask<>(wait);
        Thread thread = new Thread(task, "waits");
        thread.setDaemon(true);
        threads[number] = thread;
        thread.start();
        Awaitility.await()
                .until(() ->
                        thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }
}
