package dev.holdfast.saga;

import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;

/** Tells a step that was stopped by an interrupt or a shutdown from a step that has failed. */
final class Interruption {

    /** Ends the search if the causes form a cycle. */
    private static final int MOST_CAUSES = 20;

    private Interruption() {}

    /**
     * Whether an interrupt or a shutdown explains the failure.
     *
     * <p>HTTP clients and connection pools wrap an interrupt, and set the thread's flag again. Neither sign is enough alone: many catch
     * blocks set the flag after any {@code IOException}, and a cause may be the interrupt of another thread. In a shutdown, frameworks
     * close those clients and pools under threads that they do not interrupt, so any failure counts.
     *
     * @param flagged whether the thread's interrupt flag was set
     */
    static boolean caused(Exception failure, boolean flagged) {
        return failure instanceof InterruptedException || (flagged && hasInterrupt(failure)) || isShuttingDown();
    }

    private static boolean hasInterrupt(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MOST_CAUSES; depth++, cause = cause.getCause())
            if (isInterrupt(cause)) return true;
        return false;
    }

    private static boolean isInterrupt(Throwable cause) {
        return cause instanceof InterruptedException
                || cause instanceof ClosedByInterruptException
                || (cause instanceof InterruptedIOException && !(cause instanceof SocketTimeoutException))
                // On a virtual thread, a socket reports an interrupt only in its message.
                || (cause instanceof SocketException && "Closed by interrupt".equals(cause.getMessage()));
    }

    /** The JVM has no query for this, but refuses to change its hooks in a shutdown. Otherwise this thread is no hook. */
    private static boolean isShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }
}
