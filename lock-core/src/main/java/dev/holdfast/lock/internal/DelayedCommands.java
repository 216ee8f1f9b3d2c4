package dev.holdfast.lock.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Commands that wait for something, and are then sent in FIFO order. The dependents of a future would run in reverse. Thread-safe. */
public final class DelayedCommands {

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    /** {@return the outcome of the command, which the next {@link #sendAll} sends} */
    public <T> CompletionStage<T> add(Supplier<CompletionStage<T>> command) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        waiting.add(() -> Futures.forward(Futures.ask(command), outcome));
        return outcome;
    }

    /** Sends the commands that are waiting now. One that adds itself again waits for the next call. */
    public void sendAll() {
        List<Runnable> due = new ArrayList<>();
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) due.add(next);
        due.forEach(Runnable::run);
    }
}
