package dev.holdfast.counter.contract;

import dev.holdfast.counter.Codec;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.counter.version.VersionedOptions;
import dev.holdfast.counter.version.VersionedValue;
import dev.holdfast.lock.testing.Callers;
import dev.holdfast.lock.testing.TestSeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Shared parts of the contracts: a store, clients of it, and threads. A binding supplies the fixture. */
public abstract class NounContract implements CounterBinding {

    protected final String name = "noun:" + TestSeed.uniqueName();
    protected CounterFixture fixture;
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Callers.THREADS);

    @BeforeEach
    final void openFixture() throws Exception {
        fixture = open();
    }

    @AfterEach
    final void closeFixture() throws Exception {
        threads.shutdownNow();
        for (int i = opened.size() - 1; i >= 0; i--) opened.get(i).close();
        // Null if the test was skipped because the server cannot provide the fixture.
        if (fixture != null) fixture.close();
    }

    /** As another process would open it. */
    protected final CounterStore store() {
        CounterStore store = fixture.store();
        opened.add(store);
        return store;
    }

    /** As another process would open it. */
    protected final Counters client() {
        Counters client = fixture.client(store()).build();
        opened.add(client);
        return client;
    }

    /** Closes the client before the fixture. */
    protected final <C extends AutoCloseable> C closing(C one) {
        opened.add(one);
        return one;
    }

    /** Runs the task on a thread of its own. */
    protected final <T> CompletableFuture<T> start(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                result.complete(task.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    /** Lets time pass until there is a result. */
    protected final <T> T join(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        await(future::isDone);
        return future.join();
    }

    /** What a blocking call would return or throw. No time passes meanwhile. */
    protected static <T> T result(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) throw cause;
            throw e;
        }
    }

    /** Lets time pass and other threads run until the condition is true. */
    protected final void await(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > 60_000_000_000L) throw new AssertionError("not so within a minute");
            // Virtual time would otherwise pass faster than the threads run.
            LockSupport.parkNanos(500_000);
            passALittle();
        }
    }

    private void passALittle() {
        AtomicInteger asked = new AtomicInteger();
        fixture.until(() -> asked.incrementAndGet() > 1);
    }

    /** Lets at least this much time pass for the store. */
    protected final void pass(Duration time) {
        VersionedOptions brief = VersionedOptions.defaults().withExpiry(time);
        VersionedValue<String> clock =
                VersionedValue.on(client(), "clock:" + TestSeed.uniqueName(), Codec.text(), brief);
        clock.setIfAbsent("");
        await(() -> clock.read().value().isEmpty());
    }

    /** A wire to a store of its own, on which something happens to the answers. */
    protected final class Between implements Wire {

        /** What becomes of an answer. */
        @FunctionalInterface
        public interface Answers {
            CompletionStage<?> change(String operation, CompletionStage<?> answer);
        }

        private final CounterStore store = NounContract.this.store();
        private final Answers answers;

        public Between(Answers answers) {
            this.answers = answers;
        }

        @Override
        public CompletionStage<?> pass(String operation, Request request) {
            return answers.change(operation, request.apply(store));
        }
    }
}
