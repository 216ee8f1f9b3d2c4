package dev.holdfast.lock.internal;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Delivers events to application code that may be slow, on a bounded number of an executor's threads. Events start in
 * FIFO order. Adding one never blocks. Thread-safe.
 */
public final class EventQueue {

    /** A worker returns its thread after this many events, so that it starves no other task of a small executor. */
    private static final int BATCH = 64;

    private final String receiver;
    private final Executor executor;
    private final int maxWorkers;
    private final int capacity;
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

    /** Events that are queued or running. There is a worker for each of them, up to {@link #maxWorkers}. */
    private final AtomicInteger pending = new AtomicInteger();

    private final AtomicLong dropped = new AtomicLong();
    private final Runnable worker = this::work;

    /**
     * Creates an empty queue.
     *
     * @param receiver names the application code in warnings
     * @param capacity the number of pending events at which {@link #offer} drops further ones
     */
    public EventQueue(String receiver, Executor executor, int maxWorkers, int capacity) {
        this.receiver = receiver;
        this.executor = executor;
        this.maxWorkers = maxWorkers;
        this.capacity = capacity;
    }

    /** Adds an event that is never dropped. */
    public void add(Runnable event) {
        events.add(event);
        if (pending.getAndIncrement() < maxWorkers) CallbackExecutors.run(executor, worker);
    }

    /** Adds an event, or drops it if the queue is full. Drops are logged when the backlog has halved. */
    public void offer(Runnable event) {
        if (pending.get() < capacity) add(event);
        else dropped.incrementAndGet();
    }

    /** Whether events wait for a worker. */
    boolean hasBacklog() {
        return pending.get() > maxWorkers;
    }

    /** Waits until the events that were added so far have started, or, with one worker, ended. */
    public void flush(Duration timeout) {
        if (pending.get() == 0) return;
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        add(() -> reached.complete(true));
        Blocking.atMost(timeout, reached);
    }

    private void work() {
        for (int i = 0; i < BATCH; i++) {
            try {
                deliver(events.remove());
            } catch (Error e) {
                // Logging has failed. A worker that ended here would never be replaced.
            }
            if (pending.decrementAndGet() < maxWorkers) return;
        }
        CallbackExecutors.run(executor, worker);
    }

    private void deliver(Runnable event) {
        if (dropped.get() > 0 && pending.get() <= capacity / 2) {
            long count = dropped.getAndSet(0);
            if (count > 0)
                log().log(Level.WARNING, receiver + " is too slow: " + count + " events were dropped from its queue");
        }
        try {
            event.run();
        } catch (Throwable e) {
            log().log(Level.WARNING, receiver + " failed", e);
        }
    }

    /** Not a constant, because the log itself has an event queue: the two classes would initialize each other. */
    private static System.Logger log() {
        return AsyncLog.of(EventQueue.class.getName());
    }
}
