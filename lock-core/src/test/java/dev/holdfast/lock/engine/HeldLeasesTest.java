package dev.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Subject;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HeldLeasesTest {

    private final HeldLeases<String> held = new HeldLeases<>(Subject::lock);

    @Test
    void theOnlyLeaseOfAShardIsFoundAmongThousandsWithoutAScan() {
        for (int i = 0; i < 30_000; i++) held.add(1 + i % 16_000, "elsewhere");
        held.add(16_383, "alone");
        AtomicInteger steps = new AtomicInteger();
        BitSet shard = new BitSet() {
            private static final long serialVersionUID = 1L;

            @Override
            public boolean get(int slot) {
                steps.incrementAndGet();
                return super.get(slot);
            }
        };
        shard.set(0);
        shard.set(16_383);
        assertThat(held.nextIn(shard, -1)).isEqualTo(Subject.lock("alone"));
        assertThat(steps).hasValue(2);
    }

    @Test
    void theSlotsOfAShardTakeTurns() {
        held.add(3, "first");
        held.add(7, "second");
        held.add(10, "elsewhere");
        assertThat(held.nextIn(slots(0, 10), -1)).isEqualTo(Subject.lock("first"));
        assertThat(held.nextIn(slots(0, 10), 3)).isEqualTo(Subject.lock("second"));
        assertThat(held.nextIn(slots(0, 10), 7)).isEqualTo(Subject.lock("first"));
        assertThat(held.nextIn(slots(4, 7), -1)).isNull();
    }

    @Test
    void aSlotIsFoundUntilItsLastLeaseHasEnded() {
        long first = held.add(5, "name");
        long second = held.add(5, "name");
        held.remove(first);
        held.remove(first);
        assertThat(held.nextIn(slots(5, 6), 5)).isEqualTo(Subject.lock("name"));
        held.remove(second);
        assertThat(held.nextIn(slots(5, 6), 5)).isNull();
        assertThat(held.any()).isNull();
    }

    private static BitSet slots(int from, int to) {
        BitSet slots = new BitSet();
        slots.set(from, to);
        return slots;
    }
}
