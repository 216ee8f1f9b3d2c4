package dev.holdfast.redis.connection;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.internal.ErrorReply;
import dev.holdfast.redis.internal.ErrorReply.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Notices that a server has become a replica. One with {@code replica-read-only no} takes writes all the same, and grants
 * locks that its primary grants to others.
 *
 * <p>An answer counts only if the server was a primary within the last second. Otherwise it is asked again, right behind the
 * command. So an idle client costs nothing, and what a replica granted in the first second after its demotion is
 * believed until the next renewal. If the server answers the command but not the question, the command's outcome is unknown.
 */
public final class RoleCheck {

    private static final long INTERVAL = Duration.ofSeconds(1).toNanos();

    private static final String REASON = "the server has become a replica, though it takes writes";

    @SuppressWarnings("StaticAssignmentOfThrowable") // a reply, whose stack trace nobody reads
    private static final ErrorReply DEMOTED = ErrorReply.equivalent(Kind.REPLICA, REASON);

    private final CommandConnection connection;
    private final TimeSource time;

    private static final String SILENT = "the server did not say whether it is a primary";

    private enum Role {
        PRIMARY,
        REPLICA,
        UNKNOWN
    }

    /** @param proven whether the server has executed a command although it is a replica */
    private record Question(long asked, boolean untimed, CompletableFuture<Role> role, AtomicBoolean proven) {}

    private final AtomicReference<Question> last;

    RoleCheck(CommandConnection connection, TimeSource time) {
        this.connection = connection;
        this.time = time;
        this.last = new AtomicReference<>(unasked());
    }

    private Question unasked() {
        return new Question(
                time.nanos() - INTERVAL, false, CompletableFuture.completedFuture(Role.UNKNOWN), new AtomicBoolean());
    }

    /** The connection was opened again, and may lead to another server. */
    void reopened() {
        last.set(unasked());
    }

    /** Whether the server was asked within the last second, and has answered that it is no replica. */
    boolean isPrimary() {
        Question known = last.get();
        return isRecent(known) && known.role.getNow(Role.UNKNOWN) == Role.PRIMARY;
    }

    /**
     * Sends a command, unless the server is known to be a replica, and asks the server for its role.
     *
     * @param untimed whether the command has no timeout; then the role check has none either
     */
    <T> CompletionStage<T> guard(Supplier<CompletionStage<T>> command, boolean untimed) {
        Question known = last.get();
        if (known.proven.get()) {
            return ask(untimed)
                    .role
                    .thenCompose(role -> role == Role.PRIMARY
                            ? command.get()
                            : CompletableFuture.failedFuture(
                                    BackendUnavailableException.transientFailure(REASON, DEMOTED)));
        }
        CompletionStage<T> answer = command.get();
        // Sent right behind the command, so that nobody waits for a second round trip.
        Question now = ask(untimed);
        return answer.thenCompose(value -> now.role.thenCompose(role -> switch (role) {
            case PRIMARY -> CompletableFuture.completedFuture(value);
            case REPLICA -> refused(now);
            case UNKNOWN -> CompletableFuture.failedFuture(new OutcomeUnknownException(SILENT, null));
        }));
    }

    private boolean isRecent(Question question) {
        return time.nanos() - question.asked < INTERVAL;
    }

    /** Asks the server, unless it was asked within the last second. */
    private Question ask(boolean untimed) {
        Question known = last.get();
        if (isRecent(known) && (known.untimed == untimed || known.role.isDone())) return known;
        Question next = new Question(time.nanos(), untimed, new CompletableFuture<>(), new AtomicBoolean());
        if (!last.compareAndSet(known, next)) return ask(untimed);
        isReplica(connection, untimed).whenComplete((isReplica, failure) -> {
            if (failure == null) {
                next.role.complete(isReplica ? Role.REPLICA : Role.PRIMARY);
            } else {
                // The next command asks again.
                last.compareAndSet(next, unasked());
                next.role.complete(Role.UNKNOWN);
            }
        });
        return next;
    }

    private <T> CompletionStage<T> refused(Question question) {
        // Another connection may lead to the present primary.
        if (question.proven.compareAndSet(false, true)) connection.drop();
        return CompletableFuture.failedFuture(new OutcomeUnknownException(REASON, DEMOTED));
    }

    /**
     * Whether the server reports itself as a replica to HELLO, which every user may send. A server that does not know
     * HELLO, or reports no role, counts as a primary. Fails if the server does not answer.
     */
    public static CompletionStage<Boolean> isReplica(CommandConnection connection, boolean untimed) {
        return connection.command(List.of("HELLO"), untimed).handle((hello, failure) -> {
            if (failure == null) return reportsReplica(hello);
            if (ServerProbe.isRefusal(failure)) return false;
            throw new CompletionException(Futures.cause(failure));
        });
    }

    /** @param hello names and values in turn */
    private static boolean reportsReplica(List<String> hello) {
        int role = hello.indexOf("role");
        return role >= 0 && role + 1 < hello.size() && !hello.get(role + 1).equals("master");
    }
}
