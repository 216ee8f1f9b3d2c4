package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class AsyncLogTest {

    @Test
    void aLoggerOfAnotherLogManagerNeedsNoHandlerToWriteOnTheCallingThread() {
        List<Thread> writers = new CopyOnWriteArrayList<>();
        Logger bridge = new Logger("bridged", null) {
            @Override
            public void log(LogRecord entry) {
                writers.add(Thread.currentThread());
            }
        };
        LogManager.getLogManager().addLogger(bridge);
        Logger root = Logger.getLogger("");
        List<Handler> handlers = List.of(root.getHandlers());
        handlers.forEach(root::removeHandler);
        try {
            AsyncLog.onCallingThread("bridged").log(System.Logger.Level.WARNING, "a warning");
            AsyncLog.flush();
        } finally {
            handlers.forEach(root::addHandler);
        }
        assertThat(writers).containsExactly(Thread.currentThread());
        assertThat(bridge.getHandlers()).isEmpty();
    }
}
