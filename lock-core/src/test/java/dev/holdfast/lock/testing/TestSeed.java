package dev.holdfast.lock.testing;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/** The seed of all random numbers in {@link VirtualTime}. JUnit finds this extension by itself, and each failure names the seed. */
public final class TestSeed implements TestInstancePreConstructCallback, TestExecutionExceptionHandler {

    public static final long VALUE = Long.getLong("holdfast.seed", 1);

    private static final AtomicInteger NAMES = new AtomicInteger();
    private static volatile String test = "";

    /** Returns a text that no other test gets, and that this test gets in every run with this seed. */
    public static String uniqueName() {
        String source = VALUE + test + NAMES.incrementAndGet();
        return UUID.nameUUIDFromBytes(source.getBytes(StandardCharsets.UTF_8)).toString();
    }

    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        if (context.getUniqueId().equals(test)) return;
        test = context.getUniqueId();
        NAMES.set(0);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        failure.addSuppressed(new AssertionError("virtual time ran with -Dholdfast.seed=" + VALUE));
        throw failure;
    }
}
