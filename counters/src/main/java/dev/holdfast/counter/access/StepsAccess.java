package dev.holdfast.counter.access;

import dev.holdfast.counter.spi.Steps;
import dev.holdfast.lock.internal.Retries;
import dev.holdfast.lock.internal.RetryLimit;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operations of {@link Steps} that this module needs and its API does not offer (the friend accessor pattern). */
public abstract class StepsAccess {

    private static volatile @Nullable StepsAccess instance;

    /** Called by the static initializer of {@link Steps}. */
    public static void register(StepsAccess access) {
        instance = access;
    }

    public static StepsAccess get() {
        try {
            if (instance == null) MethodHandles.lookup().ensureInitialized(Steps.class);
        } catch (IllegalAccessException e) {
            throw new LinkageError("Steps is public", e);
        }
        return Objects.requireNonNull(instance);
    }

    /** As {@link Steps#repeatable}, for a request that finishes work: it keeps its retry timeout in a long outage. */
    public static <T> CompletionStage<T> finishing(Steps steps, String what, Supplier<CompletionStage<T>> step) {
        return get().submit(steps, what, true, RetryLimit.NONE, step);
    }

    /** Creates the steps of a client. */
    public abstract Steps create(TimeSource time, Retries retries, Executor callbacks, int backlog);

    /** As {@link Steps#repeatable} or {@link Steps#atMostOnce}, with this limit. */
    public abstract <T> CompletionStage<T> submit(
            Steps steps, String what, boolean repeatable, RetryLimit limit, Supplier<CompletionStage<T>> step);

    /** Returns whether a feature may log its warning now: once a minute for each client, however many names it has. */
    public abstract boolean mayWarn(Steps steps, Class<?> feature);
}
