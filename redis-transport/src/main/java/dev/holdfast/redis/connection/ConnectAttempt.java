package dev.holdfast.redis.connection;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.internal.Durations;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.internal.ErrorReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect to a server: all its steps share one timeout, and its exceptions say what failed without
 * ever containing a password.
 *
 * @param target host and port, for messages
 * @param timeout for all steps of the attempt together
 * @param serverError extracts the server's error text from an exception of the client library; null if the exception
 *     carries none
 * @param startedNanos when the attempt started, by the system's time source
 * @param work time that does not count towards the timeout
 */
public record ConnectAttempt(
        String target,
        Duration timeout,
        Function<Throwable, @Nullable String> serverError,
        long startedNanos,
        StartupWork work) {

    /** Most connections are open before anybody has to look at what the JVM does meanwhile. */
    private static final long FIRST_LOOK = Duration.ofSeconds(1).toNanos();

    private static final long NEXT_LOOK = Duration.ofMillis(100).toNanos();

    /** Each look reads the CPU time of all threads, and every holder has several background attempts at a stalled server. */
    private static final int BACKGROUND_LOOKS_PER_TIMEOUT = 5;

    /** Starts an attempt. */
    public static ConnectAttempt now(
            String target, Duration timeout, Function<Throwable, @Nullable String> serverError) {
        return startedAt(TimeSource.system().nanos(), target, timeout, serverError);
    }

    /** An attempt that started at this time, by the system's time source. */
    public static ConnectAttempt startedAt(
            long nanos, String target, Duration timeout, Function<Throwable, @Nullable String> serverError) {
        return new ConnectAttempt(target, timeout, serverError, nanos, new StartupWork());
    }

    /**
     * The failure of a call that blocks, on a thread of the client library that would bring its answer.
     *
     * @param operation begins the message
     */
    public static IllegalStateException wouldWaitForItself(String operation) {
        return new IllegalStateException(operation + " blocks and was called on the event loop thread "
                + Thread.currentThread().getName() + ", which would wait for itself; call it on another thread");
    }

    /** Starts another attempt with the same target and timeout. */
    public ConnectAttempt restarted() {
        return now(target, timeout, serverError);
    }

    /**
     * Opens a connection on a new thread and waits for it. The thread is needed because the client library applies
     * timeouts of its own.
     *
     * @param closeUnused closes a connection that was opened after the timeout
     */
    public <T> T open(Supplier<T> connect, Consumer<T> closeUnused) {
        return open(connect, closeUnused, NEXT_LOOK);
    }

    private <T> T open(Supplier<T> connect, Consumer<T> closeUnused, long nextLook) {
        CompletableFuture<T> opened = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        T connection = connect.get();
                        if (!opened.complete(connection)) closeUnused.accept(connection);
                    } catch (Throwable e) {
                        // Also errors, such as those of an incomplete class path.
                        opened.completeExceptionally(e);
                    }
                },
                "holdfast-connect");
        thread.setDaemon(true);
        thread.start();
        try {
            return await(opened, "cannot connect to " + target, nextLook);
        } catch (RuntimeException e) {
            opened.cancel(false);
            throw e;
        }
    }

    /** As {@link #open}, as a new attempt and without blocking. */
    public <T> CompletionStage<T> openAsync(Supplier<T> connect, Consumer<T> closeUnused) {
        long nextLook = Math.max(NEXT_LOOK, timeout.toNanos() / BACKGROUND_LOOKS_PER_TIMEOUT);
        CompletableFuture<T> opened = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        opened.complete(restarted().open(connect, closeUnused, nextLook));
                    } catch (RuntimeException e) {
                        opened.completeExceptionally(e);
                    }
                },
                "holdfast-connect");
        thread.setDaemon(true);
        thread.start();
        return opened;
    }

    /**
     * Waits for a result. An interrupt does not end the wait, and its flag is set again afterwards: a half-open
     * connection is useless, and the wait is short. A result that is already there is returned even after the
     * timeout.
     */
    public <T> T await(CompletableFuture<T> answer, String summary) {
        return await(answer, summary, NEXT_LOOK);
    }

    private <T> T await(CompletableFuture<T> answer, String summary, long nextLook) {
        if (!isThereInTime(answer, nextLook))
            throw BackendUnavailableException.transientFailure(
                    summary + ": no answer within " + Durations.text(timeout), null);
        try {
            return Blocking.result(answer);
        } catch (CompletionException e) {
            Throwable failure = e.getCause();
            throw toException(failure == null ? null : Futures.cause(failure), summary);
        }
    }

    private boolean isThereInTime(CompletableFuture<?> answer, long nextLook) {
        long look = Math.min(FIRST_LOOK, timeout.toNanos() / 4);
        while (true) {
            if (Blocking.atMost(Duration.ofNanos(Math.min(remaining(), look)), answer)) return true;
            work.look();
            if (remaining() <= 0) return false;
            look = nextLook;
        }
    }

    /** The remaining time in nanoseconds, without its own work when the JVM starts; zero or negative after the timeout. */
    public long remaining() {
        return timeout.toNanos() + work.nanos() - (TimeSource.system().nanos() - startedNanos);
    }

    /**
     * Converts a failure of the client library to an exception of this library.
     *
     * @param failure null if the cause is unknown
     * @param summary what could not be done; begins the message
     */
    public RuntimeException toException(@Nullable Throwable failure, String summary) {
        if (failure instanceof BackendUnavailableException known) return reworded(known, summary);
        if (failure instanceof OutcomeUnknownException && failure.getCause() instanceof ErrorReply reply)
            return refused(reply.text(), summary);
        Throwable conflict = ConnectHints.nettyConflict(failure);
        if (conflict != null)
            return BackendUnavailableException.permanentFailure(
                    summary + ": " + conflict + ConnectHints.ALIGN_NETTY, failure);
        if (failure instanceof Error)
            return BackendUnavailableException.permanentFailure(summary + ": " + failure, failure);
        Throwable rootCause = failure;
        boolean refused = false;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            String text = serverError.apply(each);
            if (text != null) return refused(text, summary);
            refused |= each instanceof SSLException && !isHandshakeTimeout(each);
            if (each.getMessage() != null && !(each instanceof CompletionException)) rootCause = each;
        }
        String message = summary + ": " + (rootCause == null ? "unknown cause" : inWords(rootCause));
        return refused
                ? BackendUnavailableException.permanentFailure(message, failure)
                : BackendUnavailableException.transientFailure(message, failure);
    }

    /** Netty reports a stalled server as an SSLException too. By name, because Jedis needs no Netty. */
    private static boolean isHandshakeTimeout(Throwable failure) {
        return failure.getClass().getSimpleName().equals("SslHandshakeTimeoutException");
    }

    private String inWords(Throwable failure) {
        String text = String.valueOf(failure.getMessage());
        // Lettuce's own timer, which may be the first to notice.
        if (text.startsWith("Connection initialization timed out"))
            return "no answer within " + Durations.text(timeout);
        return ConnectHints.ofClientError(text);
    }

    /** Nothing of the application's is sent while connecting, so every error is a refusal. */
    private static RuntimeException refused(String text, String summary) {
        RuntimeException meaning = ServerErrors.classify(text);
        return meaning instanceof BackendUnavailableException unavailable
                ? reworded(unavailable, summary)
                : BackendUnavailableException.permanentFailure(
                        summary + ": Redis refused: " + ErrorReply.parse(text).text(), null);
    }

    private static RuntimeException reworded(BackendUnavailableException meaning, String summary) {
        String message = ConnectHints.ofRefusal(summary + ": " + meaning.getMessage());
        // As a direct cause, the reply would pass for the one to a command that waits for this connection.
        Throwable cause = meaning.getCause() instanceof ErrorReply ? meaning : meaning.getCause();
        return meaning.isTransient()
                ? BackendUnavailableException.transientFailure(message, cause)
                : BackendUnavailableException.permanentFailure(message, cause);
    }
}
