package dev.holdfast.redis.lettuce;

import dev.holdfast.redis.connection.ConnectAttempt;

/** Lettuce's event loop threads. A blocking call on one of them would wait for itself. */
final class EventLoop {

    private EventLoop() {}

    static boolean owns(Thread thread) {
        return thread.getName().startsWith("lettuce-");
    }

    static void mustNotBlock(String operation) {
        if (owns(Thread.currentThread())) throw ConnectAttempt.wouldWaitForItself(operation);
    }
}
