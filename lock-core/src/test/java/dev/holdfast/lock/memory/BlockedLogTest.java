package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An appender that blocks stops no renewal. The test's thread is the timer and delivers the store's notifications. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockedLogTest {

    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final List<String> written = new CopyOnWriteArrayList<>();

    private final Handler appender = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            if (unblocked.join()) written.add(new SimpleFormatter().formatMessage(entry));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @Test
    void leasesAreRenewedWhileAWarningWaitsForTheAppender() {
        VirtualTime time = new VirtualTime();
        Logger logger = Logger.getLogger("dev.holdfast");
        logger.addHandler(appender);
        try (Locks locks =
                Locks.builder(new InMemoryLeaseStore(time)).time(time).build()) {
            LeaseOptions options = LeaseOptions.defaults().withDuration(Duration.ofSeconds(4));
            LockLease kept = locks.lock("kept", options).tryAcquire().orElseThrow();
            LockLease taken = locks.lock("taken").tryAcquire().orElseThrow();
            locks.inspector().forceRelease(Subject.lock("taken"), "operator");
            time.advance(Duration.ofSeconds(20));
            assertThat(taken.isHeld()).isFalse();
            assertThat(kept.isHeld()).isTrue();
            unblocked.complete(true);
            Awaitility.await().until(() -> written.stream().anyMatch(line -> line.contains("was force-released by")));
        } finally {
            unblocked.complete(true);
            logger.removeHandler(appender);
        }
    }
}
