package dev.holdfast.lock.testing;

import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.util.concurrent.atomic.AtomicInteger;

/** Injects an {@link Error} into whatever reads the clock or schedules a task. Thread-safe. */
public final class FailingTime implements TimeSource {

    /** Not an {@link OutOfMemoryError}, on which JUnit would end the whole run. */
    public static final class InjectedError extends Error {
        private static final long serialVersionUID = 1;
    }

    private final TimeSource time;
    private final AtomicInteger untilFailure = new AtomicInteger();
    private volatile boolean everyCallFails;

    public FailingTime(TimeSource time) {
        this.time = time;
    }

    /** Lets one call fail: the next one is 1. With 0 none fails. */
    public void failCall(int number) {
        untilFailure.set(number);
    }

    /** Starts or ends a period in which all calls fail. */
    public void failEveryCall(boolean fail) {
        everyCallFails = fail;
    }

    /** Whether the error has been thrown. */
    public boolean hasFailed() {
        return untilFailure.get() <= 0;
    }

    @Override
    public long nanos() {
        count();
        return time.nanos();
    }

    @Override
    public long wallMillis() {
        return time.wallMillis();
    }

    @Override
    public Subscription schedule(long delayNanos, Runnable task) {
        count();
        return time.schedule(delayNanos, task);
    }

    private void count() {
        if (everyCallFails || untilFailure.decrementAndGet() == 0) throw new InjectedError();
    }
}
