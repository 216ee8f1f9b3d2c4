package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.internal.TimerQueue;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The further connections of a {@link ReplicationWaitQueue}. They only save time, so no call waits for one to open, or fails because it
 * cannot. They are closed when they are not needed, long before a firewall would drop them. Thread-safe.
 */
final class SpareConnections {

    static final int MAX = 3;

    /** Unused connections are closed after this time, and a failed attempt to open one is not repeated for as long. */
    private static final long PAUSE = Duration.ofSeconds(5).toNanos();

    private final Supplier<CompletionStage<CommandConnection>> connect;
    private final TimeSource time;
    private final TimerQueue timers;
    private final TimerQueue.Timer unused = new TimerQueue.Timer(this::closeIdle);
    private final Set<CommandConnection> open = PinnedMap.newSet();

    /** FIFO, so that all are used. */
    private final Queue<CommandConnection> idle = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isOpening = new AtomicBoolean();
    private volatile long mayOpenAt;
    private volatile boolean closed;

    SpareConnections(Supplier<CompletionStage<CommandConnection>> connect, TimeSource time) {
        this.connect = connect;
        this.time = time;
        this.timers = new TimerQueue(time);
        this.mayOpenAt = time.nanos();
    }

    /** An idle connection for exclusive use; null if there is none. */
    @Nullable
    CommandConnection take() {
        return idle.poll();
    }

    /** Opens one more connection in the background, if that is allowed, and then runs the task. */
    void grow(Runnable whenOpen) {
        if (!isOpening.compareAndSet(false, true)) return;
        if (closed || open.size() >= MAX || time.nanos() - mayOpenAt < 0) {
            isOpening.set(false);
            return;
        }
        var _ = Futures.ask(connect).whenComplete((connection, failure) -> {
            if (failure == null) {
                open.add(connection);
                giveBack(connection);
            } else mayOpenAt = time.nanos() + PAUSE;
            isOpening.set(false);
            if (failure == null) whenOpen.run();
        });
    }

    void giveBack(CommandConnection connection) {
        idle.add(connection);
        timers.set(unused, time.nanos() + PAUSE, 0);
        if (closed) close();
    }

    /** After a failure of this connection. The idle ones may be broken too, and would each cost a call an attempt. */
    void discard(CommandConnection failed) {
        mayOpenAt = time.nanos() + PAUSE;
        close(failed);
        closeIdle();
    }

    void closeIdle() {
        for (CommandConnection each = idle.poll(); each != null; each = idle.poll()) close(each);
    }

    private void close(CommandConnection connection) {
        if (open.remove(connection)) connection.close();
    }

    void drop() {
        closeIdle();
        open.forEach(CommandConnection::drop);
    }

    void close() {
        closed = true;
        idle.clear();
        open.forEach(this::close);
        timers.cancel(unused);
        timers.disarmIfEmpty();
    }
}
