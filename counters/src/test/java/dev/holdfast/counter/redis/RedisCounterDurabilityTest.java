package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.Reservation;
import dev.holdfast.counter.Reservation.Settlement;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.ReplicatedServers;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes that wait for replicas. */
@Timeout(120)
@Tag("long")
class RedisCounterDurabilityTest {

    private static CounterOptions replicated(Duration timeout) {
        return CounterOptions.defaults().withDurability(Durability.replicas(1, timeout));
    }

    @Test
    @DisplayName("A seat whose sale was confirmed stays sold after a failover")
    void whatIsCommittedSurvivesAFailover() {
        try (ReplicatedServers servers = ReplicatedServers.start(1);
                RedisTransport transport =
                        ClientLibrary.chosen().connect(servers.primary().uri());
                Counters client = Counters.on(RedisCounterStore.over(transport))) {
            CounterOptions replicated = replicated(Duration.ofSeconds(30));
            client.counter("seats", replicated).initialize(10);
            BoundedCounter seats = client.bounded("seats", 0, 10, replicated);
            Reservation mine = seats.reserve(1, Duration.ofHours(1)).orElseThrow();
            assertThat(seats.tryAddAsync(-2).toCompletableFuture().join().value())
                    .isEqualTo(7);
            assertThat(mine.commit()).isEqualTo(Settlement.COMMITTED);
            RedisServer replica = servers.replica(0);
            servers.primary().kill();
            replica.command("REPLICAOF", "NO", "ONE");
            assertThat(replica.command("GET", "holdfast:{seats}:count")).isEqualTo("7");
            assertThat(replica.command("HGET", "holdfast:{seats}:reserved", mine.id()))
                    .isEqualTo("committed");
        }
    }

    @Test
    void aChangeThatNoReplicaConfirmsIsReportedAndDone() {
        RedisServer server = RedisServer.shared();
        try (RedisTransport transport =
                        ClientLibrary.chosen().shared(server.uri()).transport();
                Counters client = Counters.on(RedisCounterStore.over(transport))) {
            CounterOptions replicated = replicated(Duration.ofMillis(20));
            assertThatThrownBy(() -> client.counter("c", replicated).add(3))
                    .isInstanceOf(DurabilityException.class)
                    .hasMessageContaining("is done")
                    .hasMessageContaining("0 replicas");
            assertThatThrownBy(() -> client.counter("c", replicated)
                            .addAsync(4)
                            .toCompletableFuture()
                            .join())
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(DurabilityException.class);
            assertThat(client.counter("c", replicated).get()).isEqualTo(7);
        }
    }

    @Test
    void aStoreWithoutCopiesRefusesAtOnce() {
        try (Counters client = Counters.on(new InMemoryCounterStore())) {
            assertThatThrownBy(() -> client.counter("c", replicated(Duration.ofSeconds(1))))
                    .isInstanceOf(UnsupportedOperationException.class);
            assertThatThrownBy(() -> client.bounded("c", 0, 1, replicated(Duration.ofSeconds(1))))
                    .isInstanceOf(UnsupportedOperationException.class);
        }
    }
}
