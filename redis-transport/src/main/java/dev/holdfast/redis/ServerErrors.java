package dev.holdfast.redis;

import dev.holdfast.lock.BackendUnavailableException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts a server's errors to exceptions. A server that replies with an error has not executed the command, so the
 * outcome is known; the question is only whether a repetition may succeed.
 *
 * <p>For a script this holds only if a refusal leaves nothing behind, which is up to the script. The server checks
 * memory, replicas and its role when a script begins or at its first write, but permissions at each command. If a
 * user may run the first writing command of a script and not a later one, then either the script undoes its writes
 * (as those of counters do), or the client does (an owner that was refused a lock leaves again).
 */
public final class ServerErrors {

    /**
     * Errors that end by themselves: a script runs too long, data is being loaded, slots are migrated, a failover is
     * in progress.
     */
    private static final Set<String> TRANSIENT = Set.of(
            "BUSY",
            "LOADING",
            "TRYAGAIN",
            "CLUSTERDOWN",
            "MASTERDOWN",
            "NOREPLICAS",
            "READONLY",
            "MISCONF",
            "UNBLOCKED",
            "NOMASTERLINK");

    /**
     * Continues with {@code reached}, or with {@code + cluster connections reached} if connections between cluster
     * nodes count as well.
     */
    private static final String TOO_MANY_CLIENTS = "ERR max number of clients";

    /**
     * Before 7.0 servers wrap the error of a command inside a script: {@code ERR Error running script ...: -READONLY
     * ...}.
     */
    private static final Pattern WRAPPED = Pattern.compile("^ERR Error running script.*?: -([A-Z]+) ");

    /** Most servers do not name the missing permission: not within scripts, or not at all. */
    private static final String MISSING_RIGHT = " (the server's ACL LOG names the right that is missing)";

    private static final String REFUSED = "Redis refused: ";

    private ServerErrors() {}

    /**
     * Converts an error to an exception whose message contains the server's text.
     *
     * @param text the whole line after {@code '-'}
     * @return the exception, not thrown yet
     */
    public static RuntimeException classify(String text) {
        String error = withoutArguments(text);
        String code = code(error);
        if (code.equals("NOSCRIPT")) return new ScriptMissingException(error);
        String message = REFUSED + error + (isMissingRight(error) ? MISSING_RIGHT : "");
        return TRANSIENT.contains(code) || error.startsWith(TOO_MANY_CLIENTS)
                ? BackendUnavailableException.transientFailure(message, null)
                : BackendUnavailableException.permanentFailure(message, null);
    }

    /**
     * Whether the exception was {@linkplain #classify made} from the error of a primary that refuses writes at
     * present.
     */
    static boolean isWriteRefusal(Throwable failure) {
        String message = failure instanceof BackendUnavailableException ? failure.getMessage() : null;
        return message != null
                && (message.startsWith(REFUSED + "NOREPLICAS") || message.startsWith(REFUSED + "MISCONF"));
    }

    /** Whether the exception was made from the error of a server before 7.0 that was sent a script with a first line. */
    static boolean isOfUnknownFirstLine(Throwable failure) {
        String message = failure instanceof BackendUnavailableException ? failure.getMessage() : null;
        return message != null && message.contains("compiling script") && message.contains("near '#'");
    }

    /**
     * {@return the error code: the first word of the error, or of the error of a command inside a script}
     *
     * @param error the whole line after {@code '-'}
     */
    public static String code(String error) {
        Matcher wrapped = WRAPPED.matcher(error);
        if (wrapped.find()) return wrapped.group(1);
        int end = error.indexOf(' ');
        return end < 0 ? error : error.substring(0, end);
    }

    private static boolean isMissingRight(String error) {
        return error.startsWith("NOPERM")
                || error.contains("can't run this command")
                || error.contains("no permissions");
    }

    /**
     * Removes the arguments that a server repeats in the error for an unknown command: they may contain a password or
     * an owner's id.
     */
    private static String withoutArguments(String text) {
        int arguments = text.indexOf(", with args beginning with");
        return arguments < 0 ? text : text.substring(0, arguments);
    }
}
