package dev.holdfast;

import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.redis.RedisCounterStore;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.lock.ConnectionStatus;
import dev.holdfast.lock.meeting.MeetingStore;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.memory.InMemoryMeetingStore;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.redis.RedisMeetingStore;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.RedisTransport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The stores behind one {@link Holdfast}.
 *
 * @param transport what they share; empty if they keep everything in memory
 * @param status whether they can be reached
 */
record Stores(
        LeaseStore leases,
        CounterStore values,
        MeetingStore meetings,
        Optional<RedisTransport> transport,
        Supplier<ConnectionStatus> status) {

    /** @param gracePeriod null for the default */
    static Stores over(RedisTransport transport, @Nullable Duration gracePeriod) {
        LeaseStore leases = RedisLeaseStore.over(transport);
        return new Stores(
                Duration.ZERO.equals(gracePeriod) ? leases : leases.withGracePeriod(gracePeriod, TimeSource.system()),
                RedisCounterStore.over(transport),
                RedisMeetingStore.over(transport),
                Optional.of(transport),
                transport::connectionStatus);
    }

    static Stores inMemory() {
        return new Stores(
                new InMemoryLeaseStore(),
                new InMemoryCounterStore(),
                new InMemoryMeetingStore(),
                Optional.empty(),
                () -> ConnectionStatus.CONNECTED);
    }
}
