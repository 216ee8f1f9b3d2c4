package dev.holdfast.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** An idle client sends no heartbeat, so nothing tells it that its process was copied. */
class IdleCopiesTest {

    private final VirtualTime time = new VirtualTime();
    private final InMemoryLeaseStore store = new InMemoryLeaseStore(time);

    private Locks copy(long seed) {
        return Locks.builder(store)
                .time(time)
                .callbacks(Runnable::run)
                .clientId("copied", new Random(seed)::nextLong)
                .build();
    }

    @Test
    void copiesOfAnIdleClientExcludeEachOtherWithoutAReconnect() {
        try (Locks one = copy(1);
                Locks two = copy(2)) {
            time.advance(Duration.ofSeconds(5));
            LockLease lease = one.lock("a").tryAcquire().orElseThrow();
            assertThat(two.lock("a").tryAcquire()).isEmpty();
            lease.close();
        }
    }
}
