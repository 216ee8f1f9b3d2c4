package dev.holdfast.lock.testing;

import java.lang.reflect.Method;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * The threads that call the library in contracts and scenarios. They are virtual in the profile {@code virtual}, and so is the
 * thread of each test method. JUnit finds this extension by itself.
 */
public final class Callers implements InvocationInterceptor {

    private static final boolean ARE_VIRTUAL = Boolean.getBoolean("holdfast.callers.virtual");

    /** Creates daemon threads. */
    public static final ThreadFactory THREADS = ARE_VIRTUAL
            ? Thread.ofVirtual().name("caller-", 1).factory()
            : Thread.ofPlatform().name("caller-", 1).daemon().factory();

    @Override
    public void interceptTestMethod(
            Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        run(test);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        run(test);
    }

    private static void run(Invocation<Void> test) throws Throwable {
        if (!ARE_VIRTUAL) {
            test.proceed();
            return;
        }
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread caller = THREADS.newThread(() -> {
            try {
                test.proceed();
            } catch (Throwable e) {
                failure.set(e);
            }
        });
        caller.start();
        try {
            caller.join();
        } finally {
            // Passes on the interrupt of a timeout.
            caller.interrupt();
        }
        if (failure.get() != null) throw failure.get();
    }
}
