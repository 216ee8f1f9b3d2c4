package dev.holdfast.counter.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.Counters;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InMemoryAbandonedReservationsTest {

    @ParameterizedTest
    @CsvSource({"48, 5", "50, 1"})
    void openReservationsExpire48HoursAfterTheirCounter(int idleHours, long expected) {
        VirtualTime time = new VirtualTime();
        try (Counters client = Counters.builder(new InMemoryCounterStore(time))
                .time(time)
                .callbacks(Runnable::run)
                .build()) {
            BoundedCounter stock =
                    client.bounded("c", 0, 10, CounterOptions.defaults().withExpiry(Duration.ofHours(1)));
            stock.tryAdd(10);
            assertThat(stock.reserve(4)).isPresent();
            time.advance(Duration.ofHours(idleHours));
            client.counter("c").set(1);
            assertThat(stock.get()).isEqualTo(expected);
        }
    }
}
