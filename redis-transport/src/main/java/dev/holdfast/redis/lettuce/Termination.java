package dev.holdfast.redis.lettuce;

import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Waits until closed connections and threads have ended. An application may unload its classes next, and a running
 * thread would keep them.
 */
final class Termination {

    /** Longer than threads and connections normally take to end. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    private Termination() {}

    /**
     * Waits for a short time. Does not wait on a thread that has to end itself or that others wait for. An interrupt
     * does not end the wait, and its flag is set again afterwards.
     *
     * @param threads completes when the shutdown has begun, with the threads that will end
     */
    static void await(CompletableFuture<List<Thread>> threads) {
        Thread closing = Thread.currentThread();
        if (EventLoop.owns(closing) || closing.getName().equals("holdfast-timer")) return;
        long deadline = TimeSource.system().nanos() + MAX_WAIT.toNanos();
        if (!Blocking.atMost(MAX_WAIT, threads) || threads.isCompletedExceptionally()) return;
        boolean interrupted = false;
        for (Thread each : Blocking.result(threads)) interrupted |= !join(each, deadline);
        if (interrupted) closing.interrupt();
    }

    /** Returns false if there was an interrupt. */
    private static boolean join(Thread thread, long deadline) {
        boolean interrupted = false;
        while (true) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, remaining(deadline));
                return !interrupted;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
    }

    private static long remaining(long deadline) {
        return Math.max(0, deadline - TimeSource.system().nanos());
    }
}
