package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.counter.spi.ForwardingCounterStore;
import dev.holdfast.counter.spi.SecuredChange;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.lock.spi.Copies;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Once a change is made, no exception says that it was not. */
@Timeout(60)
class LaterStepTest {

    private final BackendUnavailableException refusal = BackendUnavailableException.permanentFailure("WRONGPASS", null);
    private final CounterStore memory = new InMemoryCounterStore();

    /** Offers durability, but refuses each wait for replicas. */
    private CounterStore withoutWait() {
        class RefusedWait extends ForwardingCounterStore implements SecuredChange {
            RefusedWait() {
                super(memory);
            }

            @Override
            public Supplier<SecuredChange> durableChanges(String name, Copies wanted, Duration timeout) {
                return () -> this;
            }

            @Override
            public CompletionStage<Copies> secure() {
                return CompletableFuture.failedFuture(refusal);
            }
        }
        return new RefusedWait();
    }

    @Test
    void aChangeWhoseWaitForReplicasIsRefusedIsReportedAsDone() {
        CounterOptions durable =
                CounterOptions.defaults().withDurability(Durability.replicas(1, Duration.ofSeconds(1)));
        try (Counters client = Counters.on(withoutWait())) {
            AtomicCounter counter = client.counter("c", durable);
            BoundedCounter bounded = client.bounded("c", 0, 100, durable);
            assertThatThrownBy(() -> counter.initialize(10)).isInstanceOf(DurabilityException.class);
            assertThatThrownBy(counter::increment).isInstanceOf(DurabilityException.class);
            assertThatThrownBy(counter.incrementAsync().toCompletableFuture()::join)
                    .cause()
                    .isInstanceOf(DurabilityException.class)
                    .hasSuppressedException(refusal);
            assertThatThrownBy(() -> bounded.tryAdd(1)).isInstanceOf(DurabilityException.class);
            assertThatThrownBy(() -> bounded.reserve(5, Duration.ofHours(1))).isInstanceOf(DurabilityException.class);
            assertThat(counter.get()).isEqualTo(8);
        }
    }
}
