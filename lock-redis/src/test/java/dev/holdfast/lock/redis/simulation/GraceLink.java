package dev.holdfast.lock.redis.simulation;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.spi.GrantListener;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One client's connection to the {@link ForgetfulServer}. It delays and reorders commands, and fails them when it is cut. */
final class GraceLink {

    private final GraceSimulation run;
    private final GraceClient client;
    private final int latencyMillis;
    private GrantListener listener;
    private int connection;
    private boolean isDown;

    GraceLink(GraceSimulation run, GraceClient client) {
        this.run = run;
        this.client = client;
        this.latencyMillis = run.random.nextBoolean() ? 3 : 40;
    }

    void subscribe(GrantListener subscriber) {
        listener = subscriber;
    }

    void cut(long millis) {
        int next = ++connection;
        isDown = true;
        client.after(millis, () -> {
            if (connection != next) return;
            run.log(client + " reconnects");
            isDown = false;
            LeaseHolder.of(listener).reconnected();
            listener.resumed();
        });
    }

    void publish(Consumer<GrantListener> notification) {
        if (!isDown) client.after(latency(), () -> notification.accept(listener));
    }

    <T> CompletableFuture<T> send(String what, Supplier<T> command) {
        if (isDown)
            return CompletableFuture.failedFuture(BackendUnavailableException.transientFailure("not connected", null));
        CompletableFuture<T> reply = new CompletableFuture<>();
        int sentOn = connection;
        run.after(latency(), () -> {
            T result = sentOn == connection ? command.get() : null;
            run.log(client + " " + what + ": " + result);
            client.after(latency(), () -> {
                if (sentOn == connection) reply.complete(result);
                else reply.completeExceptionally(new OutcomeUnknownException("connection reset", null));
            });
        });
        return reply;
    }

    private int latency() {
        return 1 + run.random.nextInt(latencyMillis);
    }
}
