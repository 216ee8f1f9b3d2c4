package dev.holdfast.lock.memory;

import dev.holdfast.lock.internal.CallbackPool;
import dev.holdfast.lock.internal.DaemonThreads;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A {@link CallbackPool} on real threads and a virtual clock. No thread stays idle, so every grant is queued. */
final class ControlledPool {

    final VirtualTime time = new VirtualTime();

    /** Nothing leaves the queue before this completes. */
    final CompletableFuture<Boolean> open = new CompletableFuture<>();

    /** Whether the starter advances the clock when it parks. Otherwise no paced task gets a new thread. */
    volatile boolean clockRuns;

    final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            0,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> DaemonThreads.create("test-callback", task));

    private final ThreadPoolExecutor starter = new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> DaemonThreads.create("test-starter", () -> {
                open.join();
                task.run();
            }));

    final CallbackPool executor = new CallbackPool(threads, starter, time, this::park);

    private void park(long nanos) {
        if (clockRuns) time.advance(Duration.ofNanos(Math.max(0, nanos)));
        else LockSupport.parkNanos(nanos);
    }
}
