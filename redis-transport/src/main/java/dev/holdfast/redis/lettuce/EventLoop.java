package dev.holdfast.redis.lettuce;

import dev.holdfast.redis.connection.ConnectAttempt;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;

/** Lettuce's event loop threads. A blocking call on one of them would wait for itself. */
final class EventLoop {

    private EventLoop() {}

    static boolean owns(Thread thread) {
        return thread.getName().startsWith("lettuce-");
    }

    /** Wakes an idle loop for a command that follows. Waking takes longer than preparing the command, so the two overlap. */
    static void wakeEarly(EventExecutor loop) {
        try {
            if (!loop.inEventLoop()) loop.execute(() -> {});
        } catch (RejectedExecutionException shutDown) {
            // The command itself fails, and reports it.
        }
    }

    static void mustNotBlock(String operation) {
        if (owns(Thread.currentThread())) throw ConnectAttempt.wouldWaitForItself(operation);
    }
}
