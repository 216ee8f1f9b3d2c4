package dev.holdfast.lock.memory;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.spi.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the stores in the heap have in common: one mutex for all state, the listeners of the clients, and messages that
 * are sent after the mutex is free.
 *
 * @param <L> the type of the listeners
 */
final class InMemoryState<L> {

    private static final System.Logger LOG = AsyncLog.of(InMemoryState.class.getName());

    private final ReentrantLock mutex = new Mutex();
    private final Map<String, L> clients = new HashMap<>();
    private boolean closed;

    /**
     * Runs an operation under the mutex. The operation may add messages to its argument; they are sent afterwards, also
     * if the operation fails.
     */
    <T> CompletionStage<T> atomically(Function<List<Runnable>, T> operation) {
        List<Runnable> messages = new ArrayList<>(1);
        CompletableFuture<T> answer = new CompletableFuture<>();
        mutex.lock();
        try {
            if (closed) return CompletableFuture.failedFuture(closedException());
            answer.complete(operation.apply(messages));
        } catch (HoldfastException refusal) {
            answer.completeExceptionally(refusal);
        } finally {
            mutex.unlock();
        }
        messages.forEach(InMemoryState::deliver);
        return answer;
    }

    /** What fails at the receiver is no failure of the sender. */
    private static void deliver(Runnable message) {
        try {
            message.run();
        } catch (Throwable e) {
            LOG.log(System.Logger.Level.WARNING, "a client did not take a message", e);
        }
    }

    /** Counts under the mutex; works on a closed store too. */
    int count(IntSupplier counter) {
        mutex.lock();
        try {
            return counter.getAsInt();
        } finally {
            mutex.unlock();
        }
    }

    Subscription subscribe(String client, L listener) {
        mutex.lock();
        try {
            if (closed) throw closedException();
            clients.put(client, listener);
        } finally {
            mutex.unlock();
        }
        return () -> unsubscribe(client, listener);
    }

    private void unsubscribe(String client, L listener) {
        mutex.lock();
        try {
            clients.remove(client, listener);
        } finally {
            mutex.unlock();
        }
    }

    /** Null if the client has unsubscribed. Only under the mutex. */
    @Nullable
    L listener(String client) {
        return clients.get(client);
    }

    /** The clients that listen. Only under the mutex. */
    List<String> clients(int limit) {
        return clients.keySet().stream().limit(limit).toList();
    }

    void close(Runnable clear) {
        mutex.lock();
        try {
            closed = true;
            clear.run();
            clients.clear();
        } finally {
            mutex.unlock();
        }
    }

    private static BackendUnavailableException closedException() {
        return BackendUnavailableException.permanentFailure("the store is closed", null);
    }
}
