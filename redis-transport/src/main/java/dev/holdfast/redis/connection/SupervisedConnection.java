package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.Mutex;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The connection that leases depend on. Client libraries reconnect with one attempt at a time, which can wait at a vanished host
 * for the whole connect timeout. So while the connection is broken and the client holds a lease, new connections are opened {@linkplain
 * Supervisor beside} that attempt, and one that wins the race replaces the broken one (as in Happy Eyeballs, RFC 8305). Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the callbacks handle both outcomes
public final class SupervisedConnection implements CommandConnection {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    private final Activity activity;
    private final TimeSource time;

    /** The race of the present outage; null while the connection is open. */
    private final AtomicReference<@Nullable Race> race = new AtomicReference<>();

    /** Guards that a new connection is either used or closed. */
    private final ReentrantLock lock = new Mutex();

    private volatile CommandConnection current;
    private volatile Runnable whenReopened = () -> {};
    private volatile boolean closed;

    /** @param first an open connection, which is closed with this one */
    public SupervisedConnection(CommandConnection first, Activity activity, TimeSource time) {
        this.activity = activity;
        this.time = time;
        this.current = first;
        supervise(first);
    }

    private void supervise(CommandConnection connection) {
        connection.whenReopened(() -> {
            if (!connection.equals(current)) return;
            race.set(null);
            whenReopened.run();
        });
        connection.reportTo(new Supervisor() {
            @Override
            public boolean holdsLease() {
                return activity.holdsLease();
            }

            @Override
            public void broken() {
                if (closed || !connection.equals(current)) return;
                Race started = new Race();
                if (race.compareAndSet(null, started)) time.schedule(OVERLAP, started::addAttempt);
            }
        });
    }

    /** The attempts to end one outage. */
    private final class Race {

        void addAttempt() {
            if (closed || current.isUp()) race.compareAndSet(this, null);
            if (!equals(race.get())) return;
            time.schedule(Supervisor.OVERLAP, this::addAttempt);
            if (activity.holdsLease())
                Futures.ask(() -> openAnother(Duration.ZERO)).thenAccept(this::opened);
        }

        private void opened(CommandConnection winner) {
            if (closed || !race.compareAndSet(this, null)) {
                winner.close();
                return;
            }
            // Before any command can reach what may be another server.
            activity.reconnected();
            CommandConnection unused = replaceBy(winner);
            try {
                if (!closed) {
                    LOG.log(Level.INFO, "reconnected: a new connection has overtaken the pending reconnect");
                    whenReopened.run();
                }
            } finally {
                unused.close();
            }
        }
    }

    /** Returns the connection that has to be closed. */
    private CommandConnection replaceBy(CommandConnection winner) {
        supervise(winner);
        lock.lock();
        try {
            if (closed) return winner;
            CommandConnection broken = current;
            current = winner;
            return broken;
        } finally {
            lock.unlock();
        }
    }

    /** A connection that was replaced during the call refuses the command as closed, without sending it. */
    private CompletionStage<List<String>> send(Function<CommandConnection, CompletionStage<List<String>>> command) {
        CommandConnection used = current;
        CompletionStage<List<String>> reply = command.apply(used);
        if (used.equals(current)) return reply;
        return reply.exceptionallyCompose(
                failure -> ServerTransport.isClosedFailure(Futures.cause(failure)) ? send(command) : reply);
    }

    @Override
    public CompletionStage<List<String>> command(List<String> parts) {
        return send(connection -> connection.command(parts));
    }

    @Override
    public CompletionStage<List<String>> command(List<String> parts, boolean untimed) {
        return send(connection -> connection.command(parts, untimed));
    }

    @Override
    public CompletionStage<List<String>> write(List<String> parts, boolean untimed) {
        return send(connection -> connection.write(parts, untimed));
    }

    @Override
    public CompletionStage<List<String>> commandThenPing(List<String> parts, String text) {
        return send(connection -> connection.commandThenPing(parts, text));
    }

    @Override
    public CompletionStage<CommandConnection> openAnother(Duration extraTimeout) {
        return current.openAnother(extraTimeout);
    }

    @Override
    public void whenReopened(Runnable task) {
        whenReopened = task;
    }

    @Override
    public Optional<Executor> writer() {
        return current.writer();
    }

    @Override
    public boolean isUp() {
        return current.isUp();
    }

    @Override
    public void drop() {
        current.drop();
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
        } finally {
            lock.unlock();
        }
        current.close();
    }
}
