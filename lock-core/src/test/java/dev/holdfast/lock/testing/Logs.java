package dev.holdfast.lock.testing;

import dev.holdfast.lock.internal.AsyncLog;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** What a logger and those below it log, until this is closed. */
public final class Logs extends Handler implements AutoCloseable {

    private final SimpleFormatter formatter = new SimpleFormatter();
    private final List<LogRecord> entries = new CopyOnWriteArrayList<>();
    private final Logger logger;

    private Logs(Logger logger) {
        this.logger = logger;
    }

    /** Records what the logger with this name logs; all loggers if the name is empty. */
    public static Logs of(String name) {
        AsyncLog.flush();
        Logs logs = new Logs(Logger.getLogger(name));
        logs.logger.addHandler(logs);
        return logs;
    }

    /** The messages so far, with their parameters filled in. */
    public List<String> messages() {
        return written().stream().map(formatter::formatMessage).toList();
    }

    /** As {@link #inFull}, of warnings and worse only. */
    public List<String> warnings() {
        return written().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(this::inFull)
                .toList();
    }

    /** All that a log could show of each entry: also its stack trace, and parameters that the message does not use. */
    public List<String> inFull() {
        return written().stream().map(this::inFull).toList();
    }

    private List<LogRecord> written() {
        AsyncLog.flush();
        return entries;
    }

    private String inFull(LogRecord entry) {
        return formatter.format(entry) + Arrays.toString(entry.getParameters());
    }

    @Override
    public void publish(LogRecord entry) {
        entries.add(entry);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        AsyncLog.flush();
        logger.removeHandler(this);
    }
}
