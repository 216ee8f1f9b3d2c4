package dev.holdfast.bench.trial;

import dev.holdfast.bench.subject.Action;
import dev.holdfast.bench.subject.Gate;
import dev.holdfast.bench.subject.Library;
import dev.holdfast.bench.subject.Use;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the threads of a {@link Load} repeat. */
@FunctionalInterface
public interface Operation {

    /** The number of locks that each thread uses in turn. */
    int OWN = 64;

    /** The number of operations that are started without waiting for the result. */
    int MOST_IN_FLIGHT = 16_384;

    /**
     * Creates it for one thread.
     *
     * @param name of the lock or counter that all threads share
     */
    Action of(Library library, String name, int thread) throws Exception;

    /** Acquires and releases locks of its own, one after the other. */
    static Operation ownLocks() {
        return (library, name, thread) -> {
            List<Gate> gates = many(OWN, name + ':' + thread, library::lock);
            int[] turn = {0};
            return () -> gates.get(turn[0]++ % OWN).run();
        };
    }

    /** Acquires and releases any of this number of locks. */
    static Operation anyLock(int names) {
        return (library, name, thread) ->
                () -> library.lock(name + ':' + ThreadLocalRandom.current().nextInt(names))
                        .run();
    }

    /** Acquires and releases a read/write lock: one time in ten the write lock, else the read lock. */
    static Operation readOrWrite() {
        return (library, name, thread) -> {
            Action read = library.open(Use.READ_LOCK, name);
            Action write = library.open(Use.WRITE_LOCK, name);
            return () -> (ThreadLocalRandom.current().nextInt(10) == 0 ? write : read).run();
        };
    }

    /** Uses what all threads share. */
    static Operation use(Use use) {
        return (library, name, thread) -> library.open(use, name);
    }

    /** Uses a name that no other thread uses. */
    static Operation useOwn(Use use) {
        return (library, name, thread) -> library.open(use, name + ':' + thread);
    }

    /** Uses any of this number of counters or limiters. */
    static Operation use(Use use, int names) {
        return (library, name, thread) -> {
            List<Action> all = many(names, name, each -> library.open(use, each));
            return () -> any(all).run();
        };
    }

    /** Uses what costs less than reading the clock, many times for each reading. */
    static Operation fastUse(Use use) {
        return (library, name, thread) -> new Batch(library.open(use, name));
    }

    /** Increments any of this number of counters without waiting for the result. */
    static Operation incrementAsync(int names) {
        return (library, name, thread) -> {
            List<Supplier<CompletionStage<Long>>> all = many(names, name, library::asyncCounter);
            return new AsyncAction(MOST_IN_FLIGHT, 64, () -> any(all).get());
        };
    }

    /** Makes calls of any kind on one counter, with up to so many in flight. */
    static Operation mixedCounterCalls(int inFlight) {
        return (library, name, thread) -> {
            List<Supplier<CompletionStage<?>>> calls = library.asyncCounterCalls(name);
            return new AsyncAction(inFlight, 1, () -> any(calls).get());
        };
    }

    /** Starts so many calls of one rate limiter at once, and waits for all of them. */
    static Operation limiterBatch(int size) {
        return (library, name, thread) -> new AsyncBatch(size, library.asyncLimiter(name));
    }

    /** Acquires and releases the same lock by many waiters without a thread. Whoever has held it queues again. */
    static Operation queue(int waiters) {
        return (library, name, thread) -> {
            List<Gate> gates =
                    Stream.generate(() -> library.lock(name)).limit(waiters).toList();
            int[] turn = {0};
            return new AsyncAction(
                    waiters, 1, () -> gates.get(turn[0]++ % waiters).acquireAndReleaseAsync());
        };
    }

    /** Opens what has this name and a number behind it, with each number below the given one. */
    static <T> List<T> many(int number, String name, Function<String, T> open) {
        return IntStream.range(0, number)
                .mapToObj(each -> open.apply(name + ':' + each))
                .toList();
    }

    private static <T> T any(List<T> all) {
        return all.get(all.size() == 1 ? 0 : ThreadLocalRandom.current().nextInt(all.size()));
    }

    /** An action that is repeated without a look at the clock. */
    record Batch(Action each) implements Action {

        @Override
        public void run() throws Exception {
            for (int i = 0; i < operations(); i++) each.run();
        }

        @Override
        public int operations() {
            return 1_000;
        }
    }

    /** Calls that all start at once. The action fails if one of them does. */
    record AsyncBatch(int operations, Supplier<CompletionStage<?>> call) implements Action {

        @Override
        public void run() throws Exception {
            List<CompletionStage<?>> started =
                    Stream.generate(call).limit(operations).toList();
            for (CompletionStage<?> each : started) each.toCompletableFuture().get();
        }
    }
}
