package dev.holdfast.redis;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.internal.ErrorReply;
import dev.holdfast.redis.internal.ErrorReply.Kind;

/**
 * Converts error replies to exceptions. An error that is known to precede execution becomes a {@link
 * BackendUnavailableException}. Any other becomes an {@link OutcomeUnknownException}: a proxy may have forwarded the command
 * and lost the reply, and a script may fail after a write.
 *
 * <p>A script must leave nothing behind when it is refused. The server checks memory, replicas and its role when a script
 * begins or at its first write, but permissions and types at each command. If a user may run the first writing command of a
 * script and not a later one, then either the script undoes its writes (as those of counters do), or the client does (an owner
 * that was refused a lock leaves again).
 */
public final class ServerErrors {

    /** Most servers do not name the missing permission: not within scripts, or not at all. */
    private static final String MISSING_RIGHT = " (the server's ACL LOG names the right that is missing)";

    private ServerErrors() {}

    /**
     * Converts an error to an exception whose message contains the server's text.
     *
     * @param text the whole line after {@code '-'}
     * @return the exception, not thrown yet
     */
    public static RuntimeException classify(String text) {
        ErrorReply reply = ErrorReply.parse(text);
        if (reply.kind() == Kind.NO_SCRIPT) return new ScriptMissingException(reply.text());
        if (reply.kind() == Kind.UNKNOWN)
            return new OutcomeUnknownException("sent to Redis, which replied: " + reply.text(), reply);
        String message = "Redis refused: " + reply.text() + (reply.kind() == Kind.NO_PERMISSION ? MISSING_RIGHT : "");
        return reply.kind().isTransient()
                ? BackendUnavailableException.transientFailure(message, reply)
                : BackendUnavailableException.permanentFailure(message, reply);
    }

    /**
     * {@return the error code: the first word of the error, or of the error of a command inside a script}
     *
     * @param error the whole line after {@code '-'}
     */
    public static String code(String error) {
        return ErrorReply.parse(error).code();
    }
}
