package dev.holdfast.redis.connection;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.internal.ErrorReply;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why a broken connection stays down. Lettuce reconnects by itself and does not report why that fails, so this class
 * opens a connection of its own: one at a time, and only while commands are being refused. There is one instance for each outage.
 */
final class OutageDiagnosis {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    /** Most reconnects are done by then. */
    private static final long FIRST_PROBE = Duration.ofMillis(500).toNanos();

    private static final long NEXT_PROBE = Duration.ofSeconds(2).toNanos();

    private final TimeSource time;
    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile long nextProbe;
    private volatile @Nullable Throwable reason;

    OutageDiagnosis(TimeSource time) {
        this.time = time;
        this.nextProbe = time.nanos() + FIRST_PROBE;
    }

    /** The failure of a command that cannot be sent on this connection. Does not block. */
    BackendUnavailableException notSent(CommandConnection connection, String server, String hint) {
        if (time.nanos() - nextProbe >= 0 && probing.compareAndSet(false, true)) probe(connection);
        Throwable known = reason;
        String message = "not sent to " + server + ": there is no connection at the moment" + hint;
        if (known == null) return BackendUnavailableException.transientFailure(message, null);
        return ErrorReply.rejectsLogin(known)
                ? BackendUnavailableException.permanentFailure(
                        "not sent to " + server + ": " + known.getMessage(), known)
                : BackendUnavailableException.transientFailure(message + "; " + known.getMessage(), known);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private void probe(CommandConnection connection) {
        Futures.ask(() -> connection.openAnother(Duration.ZERO)).whenComplete((opened, failure) -> {
            if (failure == null) {
                // The server is back, so this outage needs no further probe.
                reason = null;
                opened.close();
                return;
            }
            Throwable cause = Futures.cause(failure);
            Throwable before = reason;
            if (ErrorReply.rejectsLogin(cause) && (before == null || !ErrorReply.rejectsLogin(before)))
                LOG.log(Level.WARNING, "Redis rejects the login of a reconnect: {0}", cause.getMessage());
            reason = cause;
            nextProbe = time.nanos() + NEXT_PROBE;
            probing.set(false);
        });
    }
}
