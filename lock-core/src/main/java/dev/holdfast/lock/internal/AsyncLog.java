package dev.holdfast.lock.internal;

import java.lang.System.Logger;
import java.time.Duration;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * Creates the library's loggers. They check the level on the calling thread and write on a thread of their own: an
 * appender may block, and the caller may be the timer or an event loop, which renew all leases.
 */
public final class AsyncLog {

    private static final int CAPACITY = 1024;
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);
    private static final EventQueue RECORDS = new EventQueue("the log", AsyncLog::startWriter, 1, CAPACITY);

    private AsyncLog() {}

    /** Returns a logger that never waits for an appender. */
    public static Logger of(String name) {
        return new Queued(System.getLogger(name));
    }

    /** Waits until the records logged so far are written, for one second at most. */
    public static void flush() {
        RECORDS.flush(FLUSH_TIMEOUT);
    }

    /** The writer ends when the queue is empty. It is no daemon, so that a program's last warning is written. */
    private static void startWriter(Runnable task) {
        Thread writer = DaemonThreads.create("holdfast-log", task);
        writer.setDaemon(false);
        writer.start();
    }

    private static void write(Runnable logCall) {
        try {
            logCall.run();
        } catch (Throwable ignored) {
            // Logging the failure of an appender would fail again, endlessly.
        }
    }

    private record Queued(Logger target) implements Logger {

        @Override
        public String getName() {
            return target.getName();
        }

        @Override
        public boolean isLoggable(Level level) {
            return target.isLoggable(level);
        }

        @Override
        public void log(
                Level level, @Nullable ResourceBundle bundle, @Nullable String message, @Nullable Throwable thrown) {
            if (isLoggable(level)) RECORDS.offer(() -> write(() -> target.log(level, bundle, message, thrown)));
        }

        @Override
        public void log(
                Level level,
                @Nullable ResourceBundle bundle,
                @Nullable String format,
                @Nullable Object @Nullable ... parameters) {
            if (isLoggable(level)) RECORDS.offer(() -> write(() -> target.log(level, bundle, format, parameters)));
        }
    }
}
