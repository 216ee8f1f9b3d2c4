package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.contract.Wire;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.spi.CounterStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Stress test for the hand-over of the driver role. A few threads that wait for each result leave the pipeline idle
 * after most commands, so offers often meet a driver that is about to leave. A call without a driver would never end; a
 * call with two drivers would be counted twice.
 */
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class HandOffStressTest {

    private static final int THREADS = 3;
    private static final int ROUNDS = 10_000;

    private final InMemoryCounterStore counters = new InMemoryCounterStore();
    private final ExecutorService callers = Executors.newFixedThreadPool(THREADS);
    private final ExecutorService answerers = Executors.newFixedThreadPool(2);

    @AfterEach
    void stop() {
        callers.shutdownNow();
        answerers.shutdownNow();
    }

    /** Delivers each answer on {@code executor}. */
    private CounterStore answering(Executor executor) {
        Wire wire = (operation, request) -> CompletableFuture.supplyAsync(() -> request.apply(counters), executor)
                .thenCompose(answer -> answer.thenApply(value -> (Object) value));
        return wire.store();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void everyCallIsSentOnce(boolean exactlyOnce, boolean atOnce) {
        Counters client = Counters.builder(answering(atOnce ? Runnable::run : answerers))
                .patience(Duration.ofSeconds(15))
                .build();
        AtomicCounter counter = client.counter("c", CounterOptions.defaults().withExactlyOnce(exactlyOnce));
        List<CompletableFuture<BitSet>> running = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            running.add(CompletableFuture.supplyAsync(() -> valuesSeen(counter), callers));
        }
        BitSet seen = new BitSet();
        for (CompletableFuture<BitSet> one : running) seen.or(one.join());
        int total = THREADS * ROUNDS;
        assertThat(seen.nextClearBit(1)).as("each value was seen by somebody").isEqualTo(total + 1);
        assertThat(counter.get()).isEqualTo(total);
        client.close();
        assertThat(client.inUse()).isZero();
    }

    /** Increments in several ways, and leaves cancelled calls for the driver. */
    private static BitSet valuesSeen(AtomicCounter counter) {
        BitSet seen = new BitSet();
        for (int i = 0; i < ROUNDS; i++) {
            if (i % 5 == 0) counter.getAsync().toCompletableFuture().cancel(false);
            long value =
                    i % 3 == 0 ? counter.incrementAsync().toCompletableFuture().join() : counter.increment();
            seen.set(Math.toIntExact(value));
        }
        return seen;
    }
}
