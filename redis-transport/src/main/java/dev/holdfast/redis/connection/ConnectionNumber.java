package dev.holdfast.redis.connection;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.internal.ErrorReply;
import dev.holdfast.redis.internal.ErrorReply.Kind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Ways to ask a server for the number of a connection. After a reconnect it is another one. */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum ConnectionNumber {
    OF_CLIENT("CLIENT", "ID"),

    /** Some services refuse all that begins with CLIENT. */
    OF_HELLO("HELLO");

    private static final String NO_ID = "the reply to HELLO has no id";

    private final List<String> question;

    ConnectionNumber(String... question) {
        this.question = List.of(question);
    }

    /**
     * Finds a way that this server allows.
     *
     * @return fails with {@link BackendUnavailableException} if there is none
     */
    static CompletionStage<ConnectionNumber> at(CommandConnection connection) {
        return OF_CLIENT.ask(connection).thenApply(number -> OF_CLIENT).exceptionallyCompose(failure -> {
            if (!ServerProbe.isRefusal(failure)) return CompletableFuture.failedFuture(Futures.cause(failure));
            return OF_HELLO.ask(connection)
                    .thenApply(number -> OF_HELLO)
                    .exceptionallyCompose(again -> CompletableFuture.failedFuture(
                            ServerProbe.isRefusal(again)
                                    ? BackendUnavailableException.permanentFailure(
                                            "a grant with durability needs the command CLIENT ID or HELLO. "
                                                    + Futures.cause(failure).getMessage(),
                                            Futures.cause(failure))
                                    : Futures.cause(again)));
        });
    }

    /** Returns the number. */
    CompletionStage<String> ask(CommandConnection connection) {
        return connection.command(question).thenApply(this::read);
    }

    private String read(List<String> reply) {
        if (this == OF_CLIENT) return reply.get(0);
        // Names and values in turn.
        int name = reply.indexOf("id");
        if (name < 0)
            throw BackendUnavailableException.permanentFailure(NO_ID, ErrorReply.equivalent(Kind.REFUSED, NO_ID));
        return reply.get(name + 1);
    }
}
