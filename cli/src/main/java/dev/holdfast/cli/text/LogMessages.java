package dev.holdfast.cli.text;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Configures {@code java.util.logging}: the library's warnings become messages of the command, and the rest is dropped. */
public final class LogMessages {

    /** Called by the {@code LogManager}, as its {@code java.util.logging.config.class}. */
    public LogMessages() {
        Logger.getLogger("").addHandler(new Warnings());
    }

    private static final class Warnings extends Handler {

        @Override
        public void publish(LogRecord record) {
            if (record.getLevel().intValue() < Level.WARNING.intValue()) return;
            Throwable cause = record.getThrown();
            Console.message(new SimpleFormatter().formatMessage(record) + (cause == null ? "" : ": " + cause));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
