package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.spi.Copies;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplicaWaitTest {

    private static final Durability WANTED = Durability.replicas(2, Duration.ofSeconds(1));

    @Test
    void itSucceedsOnlyForAHolderWithEnoughReplicas() {
        assertThat(outcomeOf(Optional.of(WANTED.copies()))).isEqualTo(WANTED.copies());
        assertThatThrownBy(() -> outcomeOf(
                        Optional.of(Durability.replicas(1, WANTED.timeout()).copies())))
                .isInstanceOf(DurabilityException.class);
        assertThatThrownBy(() -> outcomeOf(Optional.empty())).isInstanceOf(BackendUnavailableException.class);
    }

    private static Copies outcomeOf(Optional<Copies> reply) {
        LeaseStore store = (LeaseStore) Proxy.newProxyInstance(
                LeaseStore.class.getClassLoader(),
                new Class<?>[] {LeaseStore.class},
                (proxy, method, args) -> CompletableFuture.completedFuture(reply));
        OwnerId owner = new OwnerId("client", 1, Duration.ofMillis(50));
        return Futures.join(new ReplicaWait("name", owner, Duration.ofSeconds(30), WANTED).start(store));
    }
}
