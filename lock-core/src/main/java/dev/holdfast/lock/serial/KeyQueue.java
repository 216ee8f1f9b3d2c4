package dev.holdfast.lock.serial;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.internal.BacklogLock;
import dev.holdfast.lock.internal.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one key's tasks in this JVM.
 *
 * <p><b>States.</b> From its first task on, a queue is in exactly one of three states:
 *
 * <ol>
 *   <li><em>acquiring</em>: it has requested the lock;
 *   <li><em>turn</em>: it holds the lock, and its tasks run one after the other;
 *   <li><em>releasing</em>: the lease is being released. Then it acquires again if tasks wait, else it is forgotten.
 * </ol>
 *
 * <p><b>Invariant.</b> Only one event can lead to the next state, so no two threads ever change it at once: the answer of the
 * store, the end of a task, or the end of the release. All fields are guarded by the executor's mutex, and no application code
 * runs while the mutex is held.
 *
 * <p><b>Failures.</b> If the lock cannot be acquired, the tasks that waited from the start fail, and the others cause a new
 * request. If the lease is lost, a task that has not begun keeps its place for the next turn. If the executor never runs a
 * task that was handed to it, {@link #abandon()} ends the turn.
 */
final class KeyQueue {

    final String key;
    private final SerialExecutor executor;
    private final DistributedLock lock;

    /** The tasks that have not been handed to the executor, by the order of their submission. */
    private final TreeMap<Long, Submission<?>> waiting = new TreeMap<>();

    /** While acquiring: complete it to cancel the request. */
    private @Nullable CompletableFuture<Void> requestCancellation;

    /** During a turn, else null. */
    private @Nullable Turn turn;

    KeyQueue(SerialExecutor executor, String key, DistributedLock lock) {
        this.executor = executor;
        this.key = key;
        this.lock = lock;
    }

    /** One turn: its lease, how much of its limits is used up, and the task that runs. */
    private final class Turn {

        final LockLease lease;

        /**
         * Handed to the executor, and not begun. Whoever sets this back to null decides what happens to the task and to the
         * turn: the executor's thread, or {@link #abandon()}.
         */
        private @Nullable Submission<?> handedOver;

        private @Nullable Submission<?> running;

        private final long startNanos = executor.time.nanos();
        private int tasksRun;

        Turn(LockLease lease) {
            this.lease = lease;
        }

        boolean mayContinue() {
            boolean timeLeft = executor.time.nanos() - startNanos < executor.turnTime.toNanos();
            return tasksRun++ < executor.turnTasks && (timeLeft || tasksRun == 1) && lease.isHeld();
        }

        @Nullable
        Submission<?> takeNext() {
            running = null;
            handedOver = waiting.isEmpty() || !mayContinue()
                    ? null
                    : waiting.pollFirstEntry().getValue();
            return handedOver;
        }

        boolean reclaim(Submission<?> submission) {
            if (handedOver != submission) return false;
            handedOver = null;
            return true;
        }

        Start start(Submission<?> submission) {
            if (!reclaim(submission)) return Start.ABANDONED;
            if (submission.isCancelled()) return Start.CANCELLED;
            if (!lease.isHeld()) {
                waiting.put(submission.number, submission);
                return Start.LEASE_LOST;
            }
            running = submission;
            return Start.BEGUN;
        }
    }

    /** What happens to a task when the executor runs it. */
    private enum Start {
        BEGUN,
        /** Its stage was cancelled or completed from outside. */
        CANCELLED,
        /** The lease is lost. The task keeps its place in the queue and waits for the next turn. */
        LEASE_LOST,
        /** The queue was abandoned meanwhile: the task has failed, and the turn is over. */
        ABANDONED
    }

    /** What is left to do after {@link #abandon()}. All of it may run application code, so it is done outside the mutex. */
    record Abandoned(
            List<Submission<?>> notBegun,
            @Nullable CompletableFuture<Void> requestCancellation,
            @Nullable Submission<?> running,
            Runnable endTurn) {}

    // ---- called with the mutex held

    int size() {
        return waiting.size();
    }

    void add(Submission<?> submission, long number) {
        submission.number = number;
        submission.submittedAt = executor.time.nanos();
        waiting.put(number, submission);
    }

    /** Removes a task that has not begun. If it was the last one, returns what cancels the request for the lock. */
    @Nullable
    CompletableFuture<Void> withdraw(Submission<?> submission) {
        return waiting.remove(submission.number, submission) && waiting.isEmpty() ? requestCancellation : null;
    }

    /**
     * Removes all tasks that have not begun. This includes the one that was handed to the executor: the executor may never run
     * it, and then nobody else would end the turn.
     */
    Abandoned abandon() {
        Turn current = turn;
        Submission<?> handedOver = current == null ? null : current.handedOver;
        List<Submission<?>> notBegun = new ArrayList<>(waiting.values());
        waiting.clear();
        if (handedOver == null)
            return new Abandoned(notBegun, requestCancellation, current == null ? null : current.running, () -> {});
        notBegun.add(0, handedOver);
        current.reclaim(handedOver);
        return new Abandoned(notBegun, requestCancellation, null, () -> endTurn(current));
    }

    // ---- acquiring

    void acquire() {
        CompletableFuture<Void> cancellation = new CompletableFuture<>();
        long lastSubmitted = executor.underMutex(() -> {
            requestCancellation = cancellation;
            // If all tasks were cancelled between two turns, the request is cancelled at once.
            if (waiting.isEmpty()) cancellation.complete(null);
            return waiting.isEmpty() ? 0 : waiting.lastKey();
        });
        long waited = executor.underMutex(() -> waiting.isEmpty()
                ? 0
                : executor.time.nanos() - waiting.firstEntry().getValue().submittedAt);
        CompletableFuture<LockLease> acquisition =
                Futures.ask(() -> lock instanceof BacklogLock own ? own.acquireAfter(waited) : lock.acquireAsync());
        acquisition.whenComplete((lease, failure) -> {
            executor.underMutex(() -> requestCancellation = null);
            if (lease != null) begin(lease);
            else acquireFailed(lastSubmitted, failure);
        });
        cancellation.thenRun(() -> acquisition.cancel(false));
    }

    /**
     * Fails the tasks that were waiting when the lock was requested: the store was retried for the whole patience for each of
     * them. Later tasks cause a new request.
     */
    private void acquireFailed(long lastSubmitted, Throwable failure) {
        List<Submission<?>> failed = executor.underMutex(() -> {
            Map<Long, Submission<?>> waitedSinceRequest = waiting.headMap(lastSubmitted, true);
            List<Submission<?>> all = List.copyOf(waitedSinceRequest.values());
            waitedSinceRequest.clear();
            return all;
        });
        acquireOrForget();
        failed.forEach(each -> each.fail(Futures.cause(failure)));
    }

    // ---- the turn

    private void begin(LockLease lease) {
        Turn begun = new Turn(lease);
        executor.underMutex(() -> turn = begun);
        // The report of a loss may be late, and must not interrupt a task of the next turn.
        if (executor.interruptOnLoss) lease.whenLost().thenRun(() -> interrupt(begun));
        runNext(begun);
    }

    private void interrupt(Turn lost) {
        Submission<?> running = executor.underMutex(() -> lost.running);
        if (running != null) running.interrupt();
    }

    /** Hands the next task to the executor, or ends the turn. */
    private void runNext(Turn turn) {
        while (true) {
            Submission<?> next = executor.underMutex(turn::takeNext);
            if (next == null) {
                endTurn(turn);
                return;
            }
            try {
                executor.tasks.execute(() -> run(turn, next));
                return;
            } catch (Throwable e) {
                if (!executor.underMutex(() -> turn.reclaim(next))) return;
                next.fail(e);
            }
        }
    }

    private void run(Turn turn, Submission<?> next) {
        switch (executor.underMutex(() -> turn.start(next))) {
            case BEGUN ->
                next.run(turn.lease).thenAccept(report -> {
                    runNext(turn);
                    report.run();
                });
            case CANCELLED -> runNext(turn);
            case LEASE_LOST -> endTurn(turn);
            case ABANDONED -> {}
        }
    }

    private void endTurn(Turn turn) {
        executor.underMutex(() -> this.turn = null);
        turn.lease.releaseAsync().whenComplete((outcome, failure) -> acquireOrForget());
    }

    private void acquireOrForget() {
        if (executor.keepIfNotEmpty(this)) acquire();
    }
}
