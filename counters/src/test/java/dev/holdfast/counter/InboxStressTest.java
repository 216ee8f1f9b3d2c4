package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.spi.Answer;
import dev.holdfast.counter.spi.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Stress test of offers that meet a driver about to leave: no call is lost or drained twice. */
// On a busy machine each yield gives up a time slice, and the test takes minutes instead of a fraction of a second.
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class InboxStressTest {

    private static final int THREADS = 4;
    private static final int CALLS = 5_000;

    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final AtomicInteger drained = new AtomicInteger();
    private final AtomicReference<Inbox> inbox = new AtomicReference<>();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    /**
     * Yields to other threads while the driver examines the call, and reports itself as cancelled, so that the driver
     * leaves next.
     */
    private final class Probe extends Call<Long> {

        Probe() {
            super(CounterOptions.defaults(), false, 0, new Operation.Get(), Answer.Done::value);
        }

        @Override
        public boolean isDone() {
            drained.incrementAndGet();
            Thread.yield();
            return true;
        }
    }

    @Test
    void everyCallIsDrainedOnce() {
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) running.add(CompletableFuture.runAsync(this::offerAll, threads));
        running.forEach(CompletableFuture::join);
        assertThat(drained).hasValue(THREADS * CALLS);
    }

    /** Offers each call as {@link CounterEngine#submit} does, except that the first one goes through the inbox too. */
    private void offerAll() {
        for (int i = 0; i < CALLS; i++) {
            Probe call = new Probe();
            Inbox.Offer outcome = Inbox.Offer.CLOSED;
            while (outcome == Inbox.Offer.CLOSED) {
                Inbox current = inbox.get();
                Inbox own = new Inbox();
                boolean drives = current == null && inbox.compareAndSet(null, own);
                if (current != null || drives) outcome = (drives ? own : current).offer(call, Integer.MAX_VALUE);
                if (drives) drive(own);
            }
        }
    }

    private void drive(Inbox own) {
        do {
            assertThat(own.drain()).isNull();
        } while (!own.close());
        inbox.set(null);
    }
}
