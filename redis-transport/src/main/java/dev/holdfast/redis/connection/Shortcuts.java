package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.internal.ErrorReply;
import dev.holdfast.redis.internal.ErrorReply.Kind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends plain commands in place of scripts that allow it. A plain command cannot return the request's number, by which the
 * reply to another request is recognised. A {@code PING} behind it returns the number instead.
 *
 * <p>A user may lack the right to {@code PING}, and a proxy may answer it in its own way. So scripts are sent until a {@code
 * PING} was answered as expected.
 */
final class Shortcuts {

    private enum State {
        UNKNOWN,
        USABLE,
        UNUSABLE
    }

    private static final String TEXT = "holdfast";

    private final CommandConnection connection;
    private final AtomicReference<State> state = new AtomicReference<>(State.UNKNOWN);

    Shortcuts(CommandConnection connection) {
        this.connection = connection;
    }

    /**
     * Runs the command that may take a script's place, or the script.
     *
     * @param args those of the script; the last one is the request's number
     * @param whole runs the script itself
     */
    CompletionStage<List<String>> run(
            List<String> command, List<String> args, Supplier<CompletionStage<List<String>>> whole) {
        if (!mayPing()) return whole.get();
        return connection.commandThenPing(command, args.get(args.size() - 1)).exceptionallyCompose(failure -> {
            // The script says why the command was refused. After an unknown error it could add a second time.
            if (ErrorReply.rejectsCommand(failure) && !ErrorReply.is(failure, Kind.UNKNOWN)) return whole.get();
            if (cannotPing(failure)) state.set(State.UNUSABLE);
            return CompletableFuture.failedFuture(Futures.cause(failure));
        });
    }

    private boolean mayPing() {
        State known = state.get();
        if (known == State.UNKNOWN && state.compareAndSet(known, State.UNUSABLE))
            connection.commandThenPing(List.of("PING"), TEXT).whenComplete(this::learn);
        return known == State.USABLE;
    }

    private void learn(@Nullable List<String> reply, @Nullable Throwable failure) {
        if (failure == null) {
            if (List.of("PONG", TEXT).equals(reply)) state.set(State.USABLE);
        } else if (!ServerProbe.isRefusal(failure) && !cannotPing(failure)) {
            // There was no answer: the next script asks again.
            state.set(State.UNKNOWN);
        }
    }

    private static boolean cannotPing(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return cause instanceof UnsupportedOperationException
                || cause.getCause() instanceof UnsupportedOperationException;
    }
}
