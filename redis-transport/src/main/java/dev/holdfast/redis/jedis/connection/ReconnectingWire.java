package dev.holdfast.redis.jedis.connection;

import dev.holdfast.lock.internal.Backoff;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.internal.DaemonThreads;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.redis.Credentials;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisDataException;

/** A connection that is opened again when it breaks, and the thread that reads from it, which nothing ends but closing. */
final class ReconnectingWire {

    /** Receives what happens to the connection, on the thread that reads: it must not wait for an answer. */
    interface Reader {

        /**
         * The connection was opened.
         *
         * @param again whether it replaces a broken one
         */
        void opened(Wire wire, boolean again);

        /**
         * Takes the next reply.
         *
         * @param reply also an error of the server, as an exception
         */
        void received(@Nullable Object reply);

        /** Logs in again, on any thread, without blocking. */
        CompletionStage<?> logIn(Credentials credentials);

        /** The connection broke: no further answer comes from it. */
        void broken(Throwable cause);
    }

    private static final String THREAD = "holdfast-redis";

    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(1));

    /** A connection that lasted for so long may be replaced at once when it breaks. */
    private static final Duration STEADY = Duration.ofSeconds(1);

    private final Supplier<Wire> connect;
    private final Reader reader;
    private volatile @Nullable Wire current;
    private final CompletableFuture<Void> closing = new CompletableFuture<>();
    private volatile boolean closed;

    /**
     * Connections in a row that did not last or brought no good reply. A server may take a connection and refuse all that is
     * asked on it. Only the thread that reads uses it.
     */
    private int failures;

    /** Opens the first connection, on the calling thread. */
    ReconnectingWire(Supplier<Wire> connect, Reader reader) {
        this.connect = connect;
        this.reader = reader;
        current = connect.get();
    }

    /** Starts to read. The reader must be ready. */
    void start() {
        Wire wire = current;
        if (wire == null) throw new IllegalStateException("started before");
        reader.opened(wire, false);
        DaemonThreads.create(THREAD, () -> readAndReconnect(wire)).start();
    }

    /** Whether this thread reads from a connection, and so must not wait for an answer. */
    static boolean reads(Thread thread) {
        return thread.getName().equals(THREAD);
    }

    /** The open connection; null while there is none. */
    @Nullable
    Wire current() {
        return current;
    }

    boolean isClosed() {
        return closed;
    }

    /** Closes the present connection; another one is opened. */
    void drop() {
        Wire wire = current;
        if (wire != null) wire.cut();
    }

    /** Closes the connection for good. */
    void close() {
        closed = true;
        closing.complete(null);
        drop();
    }

    private void readAndReconnect(Wire first) {
        for (Wire wire = first; wire != null; wire = reconnect()) {
            try {
                Throwable end = readToTheEnd(wire);
                current = null;
                wire.cut();
                reader.broken(end);
            } catch (Throwable e) {
                // Whoever was not told has a timeout.
            }
        }
    }

    /** Returns why no more is read: also an error, such as a reply that is too large for the memory. */
    @SuppressWarnings("try")
    private Throwable readToTheEnd(Wire wire) {
        try (Subscription ignored = wire.keepLoggedIn(reader::logIn)) {
            while (true) {
                Object reply = wire.read();
                if (!(reply instanceof JedisDataException) && wire.hasLasted(STEADY)) failures = 0;
                reader.received(reply);
            }
        } catch (Throwable e) {
            return e;
        }
    }

    /** Returns null if the connection was closed for good. */
    private @Nullable Wire reconnect() {
        while (!closed) {
            try {
                // Random within a growing range, so that the clients of a server do not all reconnect at once.
                long longest = PAUSES.nanos(failures++);
                Blocking.atMost(Duration.ofNanos(ThreadLocalRandom.current().nextLong(longest / 2, longest)), closing);
                if (closed) return null;
                Wire wire = connect.get();
                current = wire;
                if (closed) wire.cut();
                reader.opened(wire, true);
                return wire;
            } catch (Throwable e) {
                drop();
                current = null;
            }
        }
        return null;
    }
}
