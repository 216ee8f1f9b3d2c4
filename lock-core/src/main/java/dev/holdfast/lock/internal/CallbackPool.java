package dev.holdfast.lock.internal;

import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A cached thread pool that can start its threads on a starter thread: an I/O thread reads no replies while it starts one.
 *
 * <p>There is no cap, but a large pool grows only when no queued task has started for a millisecond (thread injection). Queued
 * tasks start mostly in LIFO order, so that a single call does not wait behind a batch. Thread-safe.
 */
public final class CallbackPool implements Executor {

    private static final int UNPACED_THREADS = 256;
    private static final long PACE = Duration.ofMillis(1).toNanos();
    private static final long BACKOFF = Duration.ofMillis(100).toNanos();

    /** Every fourth turn goes to the oldest task, so that none starves. */
    private static final int OLDEST_EVERY = 4;

    private record Task(Runnable body, long number, long due, AtomicBoolean claimed) {}

    private final NavigableSet<Task> byAge = new ConcurrentSkipListSet<>(Comparator.comparingLong(Task::number));
    private final NavigableSet<Task> byDue =
            new ConcurrentSkipListSet<>((a, b) -> Long.signum(a.due != b.due ? a.due - b.due : a.number - b.number));
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicLong turns = new AtomicLong();
    private final ReentrantLock enqueueing = new Mutex();
    private final ThreadPoolExecutor threads;
    private final Executor starter;
    private final TimeSource time;
    private final LongConsumer park;
    private volatile long lastTurn;

    /**
     * Creates a pool with an empty queue.
     *
     * @param threads has a {@code SynchronousQueue} and no maximum size
     * @param starter has one thread, and may discard a task while another is queued
     * @param park parks the starter for so many nanoseconds
     */
    public CallbackPool(ThreadPoolExecutor threads, Executor starter, TimeSource time, LongConsumer park) {
        this.threads = threads;
        this.starter = starter;
        this.time = time;
        this.park = park;
        this.lastTurn = time.nanos();
    }

    /** Runs the task at once. The caller starts a thread if none is idle. */
    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Hands the task to an idle thread, or returns false if there is none. */
    public boolean offer(Runnable task) {
        return threads.getQueue().offer(() -> {
            task.run();
            drain();
        });
    }

    /** Queues the task, and exempts it from pacing after {@code maxPacing} nanoseconds. If this throws, the task never runs. */
    public void enqueue(Runnable body, long maxPacing) {
        Task task = new Task(body, numbers.incrementAndGet(), time.nanos() + maxPacing, new AtomicBoolean());
        // Otherwise a concurrent call could rely on a starter that then fails to start.
        enqueueing.lock();
        try {
            byDue.add(task);
            byAge.add(task);
            starter.execute(this::startThreads);
        } catch (RuntimeException | Error e) {
            if (claim(task)) throw e;
        } finally {
            enqueueing.unlock();
        }
    }

    private void startThreads() {
        boolean failed = false;
        while (!byAge.isEmpty()) {
            try {
                if (failed) backOff();
                else startOne();
                failed = false;
            } catch (RuntimeException | Error outOfThreadsOrHeap) {
                failed = true;
            }
        }
    }

    private void startOne() {
        // A stall comes first, or a burst of overdue tasks would stop all others.
        boolean stalled = time.nanos() - lastTurn >= PACE;
        Task overdue = stalled ? null : overdue();
        if (overdue != null) {
            start(overdue);
        } else if (stalled || threads.getPoolSize() < UNPACED_THREADS) {
            start(inTurn());
            // Half the pace until a worker becomes free: all may be waiting for replies that more threads would only
            // delay.
            lastTurn = time.nanos() + PACE;
        } else {
            park.accept(lastTurn + PACE - time.nanos());
        }
    }

    /** The task leaves the queue only when its thread exists. */
    private void start(@Nullable Task task) {
        if (task == null) return;
        threads.execute(() -> {
            run(task);
            drain();
        });
        remove(task);
    }

    /** If no worker makes progress either, all may be waiting for a queued task. The newest is the likeliest. */
    private void backOff() {
        long before = turns.get();
        park.accept(BACKOFF);
        Task task = overdue();
        if (task == null) task = first(byAge.descendingSet());
        if (task != null && turns.get() == before && claim(task)) CallbackExecutors.run(threads, task.body);
    }

    private void drain() {
        for (Task task = next(); task != null; task = next()) run(task);
    }

    private @Nullable Task next() {
        Task overdue = overdue();
        if (overdue != null || byAge.isEmpty()) return overdue;
        lastTurn = time.nanos();
        return inTurn();
    }

    private @Nullable Task overdue() {
        Task task = first(byDue);
        return task != null && time.nanos() - task.due >= 0 ? task : null;
    }

    private @Nullable Task inTurn() {
        return first(turns.incrementAndGet() % OLDEST_EVERY == 0 ? byAge : byAge.descendingSet());
    }

    private void run(Task task) {
        // An interrupt was meant for the previous task.
        Thread.interrupted();
        if (claim(task)) task.body.run();
    }

    private boolean claim(Task task) {
        remove(task);
        return task.claimed.compareAndSet(false, true);
    }

    private void remove(Task task) {
        byAge.remove(task);
        byDue.remove(task);
    }

    private static @Nullable Task first(NavigableSet<Task> tasks) {
        var iterator = tasks.iterator();
        return iterator.hasNext() ? iterator.next() : null;
    }
}
