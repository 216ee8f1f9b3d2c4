package dev.holdfast.lock.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Makes a blocking call on a worker of the common fork/join pool, while other tasks are queued there. */
public final class PoolWorker {

    private static final int OTHERS = 60;
    private static final long EACH = TimeUnit.MICROSECONDS.toNanos(300);

    private PoolWorker() {}

    /** Another worker has to run the queued tasks. */
    public static void assumeCommonPool() {
        assumeTrue(ForkJoinPool.getCommonPoolParallelism() > 1, "the common pool has only one worker");
    }

    /** Number of other tasks that ran on the worker's stack during the call. */
    public static int strangersDuring(Callable<?> call) throws Exception {
        AtomicReference<Thread> caller = new AtomicReference<>();
        AtomicInteger strangers = new AtomicInteger();
        List<CompletableFuture<?>> others = new ArrayList<>();
        CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < OTHERS; i++)
                        others.add(CompletableFuture.runAsync(() -> {
                            if (Thread.currentThread() == caller.get()) strangers.incrementAndGet();
                            LockSupport.parkNanos(EACH);
                        }));
                    caller.set(Thread.currentThread());
                    try {
                        call.call();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    } finally {
                        caller.set(null);
                    }
                })
                .get(60, TimeUnit.SECONDS);
        CompletableFuture.allOf(others.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
        return strangers.get();
    }
}
