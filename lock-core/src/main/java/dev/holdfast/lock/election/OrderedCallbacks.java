package dev.holdfast.lock.election;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.CallbackExecutors;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs callbacks one at a time and in order on an executor. Callbacks are added under the mutex that decides their
 * order, and run after that mutex is free.
 */
final class OrderedCallbacks {

    private static final System.Logger LOG = AsyncLog.of(OrderedCallbacks.class.getName());

    private final Executor executor;
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean delivering = new AtomicBoolean();

    OrderedCallbacks(Executor executor) {
        this.executor = executor;
    }

    void add(Runnable call) {
        calls.add(call);
    }

    /** Runs the callbacks that were added, unless another thread does so already. */
    void deliver() {
        if (calls.isEmpty() || !delivering.compareAndSet(false, true)) return;
        CallbackExecutors.run(executor, this::run);
    }

    private void run() {
        do {
            for (Runnable call = calls.poll(); call != null; call = calls.poll()) guarded(call);
            delivering.set(false);
            // A callback may have been added after the last poll, by a thread that saw delivering still set.
        } while (!calls.isEmpty() && delivering.compareAndSet(false, true));
    }

    private static void guarded(Runnable call) {
        try {
            call.run();
        } catch (Throwable e) {
            LOG.log(Level.WARNING, "a callback of an election failed", e);
        }
    }
}
