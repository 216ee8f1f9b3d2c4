package dev.holdfast.redis.redisson;

import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.connection.ConnectAttempt;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.redisson.client.RedisClient;
import org.redisson.client.RedisConnection;

/**
 * A connection to a server, outside the pools of the application's client, that is opened again when it breaks.
 *
 * <p>Redisson's own reconnect does not do: it reopens two connections at a time with growing pauses, those of its
 * pools first, and always to the original server. So a broken connection is closed permanently here, and a new one is
 * opened to the server that {@link Server} names then: a primary may have been replaced.
 */
final class ReconnectingConnection<C extends RedisConnection> {

    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));

    private final Server server;
    private final Function<RedisClient, CompletionStage<C>> connect;
    private final Consumer<C> onOpened;
    private final Runnable onBroken;
    private final AtomicInteger failures = new AtomicInteger();
    private volatile @Nullable C current;
    private volatile boolean closed;

    /**
     * @param onOpened receives each new connection, on a thread that must not be blocked
     * @param onBroken runs each time a connection broke, on a thread that must not be blocked
     */
    ReconnectingConnection(
            Server server, Function<RedisClient, CompletionStage<C>> connect, Consumer<C> onOpened, Runnable onBroken) {
        this.server = server;
        this.connect = connect;
        this.onOpened = onOpened;
        this.onBroken = onBroken;
    }

    /** Opens the first connection. Blocks until the attempt's timeout at the longest. */
    void open(ConnectAttempt attempt) {
        use(attempt.open(
                () -> Blocking.join(server.locate().thenCompose(connect).toCompletableFuture()), C::closeAsync));
    }

    /** Opens the first connection without blocking. If that fails there is no second try. */
    CompletionStage<Void> open() {
        try {
            return server.locate().thenCompose(connect).thenAccept(this::use);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The current connection; null while there is none. */
    @Nullable
    C current() {
        return current;
    }

    /** Closes the current connection; a new one is opened. */
    void drop() {
        C connection = current;
        if (connection != null) connection.closeAsync();
    }

    /** Closes the connection permanently, without blocking. */
    void close() {
        closed = true;
        drop();
    }

    private void use(C connection) {
        failures.set(0);
        current = connection;
        connection.getChannel().closeFuture().addListener(closing -> onClosed(connection));
        onOpened.accept(connection);
        if (closed) connection.closeAsync();
    }

    private void onClosed(C connection) {
        // Must come before Redisson's own check: it does not reopen a connection that was closed on purpose.
        connection.closeAsync();
        current = null;
        onBroken.run();
        scheduleReopen();
    }

    private void scheduleReopen() {
        if (closed || server.isShutDown()) return;
        long longest = PAUSES.nanos(failures.get());
        // Random within a growing range, so that the clients of a server do not all reconnect at once.
        TimeSource.system().schedule(ThreadLocalRandom.current().nextLong(longest), this::reopen);
    }

    private void reopen() {
        if (closed) return;
        failures.incrementAndGet();
        AtomicBoolean settled = new AtomicBoolean();
        Runnable retry = () -> {
            if (settled.compareAndSet(false, true)) scheduleReopen();
        };
        // At a hung server, Redisson's handshake waits for the application's timeouts, which may outlast a lease.
        Subscription timer = TimeSource.system().schedule(RedissonTransport.CONNECT_TIMEOUT.toNanos(), retry);
        Futures.ask(() -> server.locate().thenCompose(connect)).whenComplete((connection, failure) -> {
            timer.close();
            if (failure != null) retry.run();
            else if (settled.compareAndSet(false, true)) use(connection);
            else connection.closeAsync();
        });
    }
}
