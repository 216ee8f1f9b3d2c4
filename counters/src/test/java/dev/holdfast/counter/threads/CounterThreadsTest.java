package dev.holdfast.counter.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.BufferedCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.spi.Answer;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.counter.spi.Operation;
import dev.holdfast.counter.spi.Request;
import dev.holdfast.lock.interleaving.Interleaved;
import dev.holdfast.lock.interleaving.Schedule;
import dev.holdfast.lock.testing.Remote;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;

/** Threads that count on one counter. */
@Tag("long")
class CounterThreadsTest {

    private static final CounterOptions ONCE = CounterOptions.defaults().withExactlyOnce(true);

    private final VirtualTime time = new VirtualTime();
    private final InMemoryCounterStore store = new InMemoryCounterStore(time);

    /** What the callers got as values of the counter. */
    private final Queue<Long> seen = new ConcurrentLinkedQueue<>();

    private Counters client() {
        Schedule.time(false, () -> time.pending() > 0, time::step);
        // Over a long round trip, some commands overtake others.
        Executor replies = Schedule.random(2) == 0
                ? Schedule.thread("replies")
                : reply -> time.schedule(Schedule.random(2_000_000), reply);
        CounterStore connection =
                Remote.store(CounterStore.class, store, Schedule.thread("server"), replies, Runnable::run);
        return Counters.builder(connection)
                .time(time)
                .callbacks(Schedule.threads("callback"))
                .build();
    }

    private Schedule.Task counts(AtomicCounter counter) {
        return () -> {
            for (int i = 0; i < 3; i++) seen.add(counter.increment());
        };
    }

    /** Each of these increments was counted once: every value was seen, by one caller. */
    private void assertCounted(long times) {
        assertThat(seen)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, times).boxed().toList());
        assertThat(value()).isEqualTo(times);
    }

    /** What another client would see. */
    private long value() {
        Request read = new Request("x", new Operation.Get(), Duration.ZERO, null);
        return ((Answer.Done) store.apply(read).toCompletableFuture().join()).value();
    }

    @Interleaved
    void eachIncrementIsCountedOnce() {
        AtomicCounter counter = client().counter("x");
        Schedule.together(counts(counter), counts(counter), counts(counter), () -> {
            CompletableFuture<Long> first = counter.incrementAsync().toCompletableFuture();
            CompletableFuture<Long> second = counter.incrementAsync().toCompletableFuture();
            Schedule.await("both answers", () -> first.isDone() && second.isDone());
            assertThat(first.join()).isLessThan(second.join());
            seen.add(first.join());
            seen.add(second.join());
        });
        assertCounted(11);
    }

    @Interleaved
    void eachIncrementOfASessionIsCountedOnce() {
        Counters client = client();
        AtomicCounter counter = client.counter("x", ONCE);
        Schedule.together(counts(counter), counts(client.counter("x")), counts(counter));
        assertCounted(9);
    }

    @Interleaved
    void aCallThatIsCancelledAtAnyPointDelaysNobody() {
        AtomicCounter counter = client().counter("x");
        AtomicLong cancelled = new AtomicLong();
        Schedule.Task cancels = () -> {
            CompletableFuture<Long> call = counter.incrementAsync().toCompletableFuture();
            Schedule.pause();
            if (call.cancel(true)) cancelled.incrementAndGet();
        };
        Schedule.together(counts(counter), cancels, cancels, counts(counter));
        assertThat(seen).hasSize(6).doesNotHaveDuplicates();
        assertThat(value()).isBetween(8 - cancelled.get(), 8L);
    }

    @Interleaved
    void closingLosesNoIncrement() {
        Counters client = client();
        AtomicCounter counter = client.counter("x");
        Schedule.Task caller = () -> {
            try {
                while (true) seen.add(counter.increment());
            } catch (IllegalStateException closed) {
                assertThat(closed).hasMessage("the counters client is closed");
            }
        };
        Schedule.together(caller, caller, () -> {
            Schedule.pause();
            client.close();
        });
        assertCounted(seen.size());
    }

    @Interleaved
    void aBufferLosesNothing() {
        Counters client = client();
        BufferedCounter buffer = client.buffered("x");
        AtomicLong added = new AtomicLong();
        Schedule.Task adds = () -> {
            try {
                while (true) {
                    buffer.add(1);
                    added.incrementAndGet();
                    Schedule.pause();
                }
            } catch (IllegalStateException closed) {
                assertThat(closed).hasMessage("the buffered counter is closed");
            }
        };
        Schedule.Task flushes = () -> {
            for (int i = 0; i < 3; i++) buffer.flush();
        };
        Schedule.together(adds, adds, flushes, () -> {
            Schedule.pause();
            buffer.close();
        });
        assertThat(value()).isEqualTo(added.get());
        assertThat(buffer.pending()).isZero();
    }
}
