package dev.holdfast.counter.spi;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells a store which thread has made a call. The retries of all callers are sent by one timer thread. */
public final class CallingThread {

    private static final ThreadLocal<@Nullable Thread> ORIGIN = new ThreadLocal<>();

    private CallingThread() {}

    /** {@return the thread whose request is being passed to the store} */
    public static Thread get() {
        Thread origin = ORIGIN.get();
        return origin == null ? Thread.currentThread() : origin;
    }

    /** Returns a request that counts as the current thread's, whichever thread sends it. */
    static <T> Supplier<T> bind(Supplier<T> request) {
        Thread caller = Thread.currentThread();
        return () -> caller.equals(Thread.currentThread()) ? request.get() : sendAs(caller, request);
    }

    private static <T> T sendAs(Thread caller, Supplier<T> request) {
        ORIGIN.set(caller);
        try {
            return request.get();
        } finally {
            ORIGIN.remove();
        }
    }
}
