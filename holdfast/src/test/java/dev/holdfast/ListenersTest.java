package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.counter.CounterListener;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.micrometer.CounterMeters;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.redis.testing.RedisServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A builder keeps all of its listeners, and calls one that it was given twice only once. */
class ListenersTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final CounterMeters counterMeters = CounterMeters.on(registry);

    @Test
    void theListenersOfHoldfastAddUp() throws InterruptedException {
        try (Holdfast holdfast = Holdfast.builder(RedisServer.shared().uri())
                .listener(LockMeters.on(registry))
                .listener(new LockListener() {})
                .listener(counterMeters)
                .listener(new CounterListener() {})
                .connect()) {
            String name = "listeners:" + UUID.randomUUID();
            holdfast.lock(name).acquire().close();
            holdfast.counter(name).increment();
        }
        assertThat(registry.get("holdfast.lock.hold").timer().count()).isEqualTo(1);
        await().until(() -> registry.get("holdfast.counter.command").timer().count() == 1);
    }

    @Test
    void theListenersOfCountersAddUp() {
        try (Counters counters = Counters.builder(new InMemoryCounterStore())
                .listener(counterMeters)
                .listener(counterMeters)
                .listener(new CounterListener() {})
                .build()) {
            counters.counter("a").increment();
        }
        assertThat(registry.get("holdfast.counter.command").timer().count()).isEqualTo(1);
    }
}
