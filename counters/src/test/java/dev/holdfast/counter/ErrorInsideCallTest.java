package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.contract.Wire;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever is thrown inside a call, each call ends and the next one works. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ErrorInsideCallTest {

    /** Throws at one reading of the clock by a pipeline, which reads it in nearly every step. */
    private static final class FailingClock implements TimeSource {

        final VirtualTime time = new VirtualTime();
        int untilError;

        @Override
        public long nanos() {
            boolean byPipeline = StackWalker.getInstance()
                    .walk(frames -> frames.skip(1)
                            .limit(1)
                            .anyMatch(at -> at.getClassName().endsWith("Pipeline")));
            if (byPipeline && --untilError == 0) throw new NoClassDefFoundError("on purpose");
            return time.nanos();
        }

        @Override
        public long wallMillis() {
            return time.wallMillis();
        }

        @Override
        public Subscription schedule(long delayNanos, Runnable task) {
            return time.schedule(delayNanos, task);
        }
    }

    @Test
    void anErrorInAnyStepOfThePipelineEndsItsCalls() {
        int step = 1;
        while (failsAt(step)) step++;
        assertThat(step).isGreaterThan(5);
    }

    /** Returns false if there are not that many steps. */
    private static boolean failsAt(int step) {
        FailingClock clock = new FailingClock();
        HeldStore store = new HeldStore(clock.time);
        store.holding = true;
        Counters client =
                Counters.builder(store).time(clock).callbacks(Runnable::run).build();
        AtomicCounter counter = client.counter("c");
        clock.untilError = step;
        List<CompletionStage<Long>> calls = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            calls.add(counter.incrementAsync());
            calls.add(counter.getAsync());
        }
        if (store.waiting() > 0) store.turnAway(true);
        for (int i = 0; i < 3; i++) {
            clock.time.advance(Duration.ofMillis(100));
            while (store.waiting() > 0) store.answer();
        }
        assertThat(HeldCounter.outcomes(calls))
                .as("step " + step)
                .allMatch(each -> each.matches("\\d|OutcomeUnknown.*"));
        boolean thrown = clock.untilError <= 0;
        clock.untilError = 0;
        store.holding = false;
        long before = store.value("c");
        assertThat(HeldCounter.outcome(counter.incrementAsync())).isEqualTo(String.valueOf(before + 1));
        assertThat(client.inUse()).isZero();
        return thrown;
    }

    @Test
    void aStackOverflowNeverInterruptsTheStore() throws InterruptedException {
        InMemoryCounterStore store = new InMemoryCounterStore();
        AtomicInteger interrupted = new AtomicInteger();
        Wire wire = (operation, request) -> {
            interrupted.incrementAndGet();
            CompletionStage<?> reply = request.apply(store);
            interrupted.decrementAndGet();
            return reply;
        };
        try (Counters client = Counters.on(wire.store())) {
            AtomicCounter counter = client.counter("c");
            for (int i = 0; i < 100; i++) counter.increment();
            Thread request = new Thread(null, () -> countUntilOverflow(counter), "request", 256 * 1024);
            request.start();
            request.join();
            assertThat(interrupted).hasValue(0);
            assertThat(counter.increment()).isGreaterThan(101);
        }
    }

    private static void countUntilOverflow(AtomicCounter counter) {
        try {
            if (counter.increment() > 0) countUntilOverflow(counter);
        } catch (StackOverflowError | RuntimeException expected) {
            // The recursion ends here.
        }
    }
}
