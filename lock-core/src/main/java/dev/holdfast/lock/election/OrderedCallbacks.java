package dev.holdfast.lock.election;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.CallbackExecutors;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs callbacks one at a time and in order on an executor. Callbacks are added under the mutex that decides their
 * order, and run after that mutex is free.
 */
final class OrderedCallbacks {

    private static final System.Logger LOG = AsyncLog.of(OrderedCallbacks.class.getName());

    private final Executor executor;
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean delivering = new AtomicBoolean();

    private volatile @Nullable Thread inCallback;

    /** The thread of the executor that runs callbacks, or did so last. */
    private volatile @Nullable Thread lastThread;

    OrderedCallbacks(Executor executor) {
        this.executor = executor;
    }

    void add(Runnable call) {
        calls.add(call);
    }

    /** Runs the callbacks that were added, unless another thread does so already. */
    void deliver() {
        if (!calls.isEmpty() && !delivering.get()) CallbackExecutors.run(executor, this::run);
    }

    /**
     * Returns whether the calling thread may wait for the callbacks; it must not while it is inside one. A thread of the
     * executor runs them first, because it may be the only one.
     */
    boolean prepareToWait() {
        if (inCallback == Thread.currentThread()) return false;
        if (lastThread == Thread.currentThread()) run();
        return true;
    }

    private void run() {
        // A callback may be added after the last poll, by a thread that still sees delivering set.
        while (!calls.isEmpty() && delivering.compareAndSet(false, true)) {
            lastThread = Thread.currentThread();
            inCallback = lastThread;
            try {
                for (Runnable call = calls.poll(); call != null; call = calls.poll()) guarded(call);
            } finally {
                inCallback = null;
                delivering.set(false);
            }
        }
    }

    private static void guarded(Runnable call) {
        try {
            call.run();
        } catch (Throwable e) {
            LOG.log(Level.WARNING, "a callback of an election failed", e);
        }
    }
}
