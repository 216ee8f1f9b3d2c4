package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.id.IdOptions;
import dev.holdfast.counter.id.IdSequence;
import dev.holdfast.counter.spi.Operation;
import dev.holdfast.counter.spi.Request;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Strict ids with several calls in flight. */
class StrictIdsTest {

    private final VirtualTime time = new VirtualTime();
    private final HeldStore store = new HeldStore(time);
    private final Deque<Runnable> callbacks = new ArrayDeque<>();
    private final Counters client =
            Counters.builder(store).time(time).callbacks(callbacks::add).build();
    private final IdSequence ids = IdSequence.on(client, "n", IdOptions.strict());

    private List<CompletableFuture<Long>> threeCallsAfterTheFirstId() {
        assertThat(ids.next()).isEqualTo(1);
        store.holding = true;
        return Stream.generate(() -> ids.nextAsync().toCompletableFuture())
                .limit(3)
                .toList();
    }

    private void finish() {
        while (store.waiting() > 0 || !callbacks.isEmpty()) {
            if (store.waiting() > 0) store.answer();
            else callbacks.removeLast().run();
        }
    }

    @Test
    void aCallInFlightDuringALossDoesNotRepeatAnIdThatArrivedMeanwhile() {
        List<CompletableFuture<Long>> calls = threeCallsAfterTheFirstId();
        store.answer();
        Futures.join(store.counters.apply(new Request("n/ids", new Operation.Set(1), Duration.ZERO, null)));
        finish();
        assertThat(calls.stream().map(call -> call.getNow(0L)))
                .doesNotHaveDuplicates()
                .allMatch(id -> id > 1);
    }

    @Test
    void callbacksOutOfOrderLeaveNoGap() {
        List<CompletableFuture<Long>> calls = threeCallsAfterTheFirstId();
        finish();
        assertThat(calls.stream().map(call -> call.getNow(0L))).containsExactly(2L, 3L, 4L);
    }
}
