package dev.holdfast.redis.cluster;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Durations;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that is opened when it is first needed. Commands issued meanwhile wait until it is open, at most for
 * the command timeout; then they fail and are certainly not sent. After a failure the next attempt starts no sooner
 * than after a pause.
 */
final class LazyConnection {

    private static final long RETRY_PAUSE = Duration.ofMillis(100).toNanos();

    private final Address address;
    private final TimeSource time;
    private final Duration timeout;
    private final Supplier<CompletionStage<CommandConnection>> opener;
    private final AtomicReference<@Nullable OpenAttempt> latestAttempt = new AtomicReference<>();
    private volatile boolean closed;

    LazyConnection(
            Address address, TimeSource time, Duration timeout, Supplier<CompletionStage<CommandConnection>> opener) {
        this.address = address;
        this.time = time;
        this.timeout = timeout;
        this.opener = opener;
    }

    /**
     * Returns the connection, and opens it if necessary. Fails with the reason if the last attempt failed a moment
     * ago.
     */
    CompletableFuture<CommandConnection> open() {
        OpenAttempt previous = latestAttempt.get();
        if (previous != null && !previous.mayRetry()) return previous.connection;
        OpenAttempt attempt = new OpenAttempt();
        if (!latestAttempt.compareAndSet(previous, attempt)) return open();
        attempt.start();
        return attempt.connection;
    }

    /** Runs a command when the connection is open. */
    CompletionStage<List<String>> whenOpen(Function<CommandConnection, CompletionStage<List<String>>> command) {
        CompletableFuture<CommandConnection> connection = open();
        if (connection.isDone() && !connection.isCompletedExceptionally()) return command.apply(connection.join());
        CompletableFuture<List<String>> reply = new CompletableFuture<>();
        AtomicBoolean settled = new AtomicBoolean();
        Subscription timer = time.schedule(timeout.toNanos(), () -> {
            if (settled.compareAndSet(false, true)) reply.completeExceptionally(notSentInTime());
        });
        connection.whenComplete((opened, failure) -> {
            if (!settled.compareAndSet(false, true)) return;
            timer.close();
            if (failure == null) Futures.forward(command.apply(opened), reply);
            else reply.completeExceptionally(failure);
        });
        return reply;
    }

    /** Whether the connection is open. */
    boolean isUp() {
        CommandConnection connection = openedConnection();
        return connection != null && connection.isUp();
    }

    /** Whether an attempt has failed or the connection has broken. False if it was never needed. */
    boolean isDown() {
        OpenAttempt attempt = latestAttempt.get();
        return attempt != null && attempt.connection.isDone() && !isUp();
    }

    void drop() {
        CommandConnection connection = openedConnection();
        if (connection != null) connection.drop();
    }

    void close() {
        closed = true;
        OpenAttempt attempt = latestAttempt.get();
        if (attempt != null) attempt.connection.thenAccept(CommandConnection::close);
    }

    private @Nullable CommandConnection openedConnection() {
        OpenAttempt attempt = latestAttempt.get();
        if (attempt == null || !attempt.connection.isDone() || attempt.connection.isCompletedExceptionally())
            return null;
        return attempt.connection.join();
    }

    private RuntimeException notSentInTime() {
        return BackendUnavailableException.transientFailure(
                "could not be sent to Redis at " + address + " within " + Durations.text(timeout), null);
    }

    private final class OpenAttempt {

        private final CompletableFuture<CommandConnection> connection = new CompletableFuture<>();
        private volatile long failedNanos;

        void start() {
            if (closed) {
                connection.completeExceptionally(BackendUnavailableException.transientFailure(
                        "this node has left the cluster, or the transport is closed", null));
                return;
            }
            try {
                opener.get().whenComplete((opened, failure) -> {
                    if (failure == null) onOpened(opened);
                    else onFailure(Futures.cause(failure));
                });
            } catch (RuntimeException e) {
                onFailure(e);
            }
        }

        private void onOpened(CommandConnection opened) {
            connection.complete(opened);
            // {@code close()} may have run during the attempt, when there was nothing to close.
            if (closed) opened.close();
        }

        private void onFailure(Throwable cause) {
            failedNanos = time.nanos();
            connection.completeExceptionally(cause);
        }

        boolean mayRetry() {
            return connection.isCompletedExceptionally() && time.nanos() - failedNanos > RETRY_PAUSE;
        }
    }
}
