package dev.holdfast.lock.engine;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.grace.ReclaimingStore;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The leases that a client would reclaim, ordered by cluster slot, so that a probe finds one of each shard without a scan. Thread-safe. */
final class HeldLeases<L> implements ReclaimingStore.Holdings {

    /** A key is the slot, followed by a serial number. */
    private static final int SERIAL_BITS = 48;

    private final ConcurrentNavigableMap<Long, L> byKey = new ConcurrentSkipListMap<>();
    private final AtomicLong serial = new AtomicLong();
    private final Function<L, Subject> subjectOf;

    HeldLeases(Function<L, Subject> subjectOf) {
        this.subjectOf = subjectOf;
    }

    /** Returns the key by which to remove the lease. */
    long add(int slot, L lease) {
        long key = firstKeyOf(slot) + serial.incrementAndGet();
        byKey.put(key, lease);
        return key;
    }

    void remove(long key) {
        byKey.remove(key);
    }

    /** Null if the client has no lease. */
    @Nullable
    L any() {
        Map.Entry<Long, L> first = byKey.firstEntry();
        return first == null ? null : first.getValue();
    }

    @Override
    public @Nullable Subject nextIn(BitSet slots, int afterSlot) {
        Subject next = firstIn(slots, afterSlot + 1);
        return next != null ? next : firstIn(slots, 0);
    }

    /** Skips the leases between two ranges of slots in one step. */
    private @Nullable Subject firstIn(BitSet slots, int fromSlot) {
        int slot = slots.nextSetBit(fromSlot);
        while (slot >= 0) {
            Map.Entry<Long, L> lease = byKey.ceilingEntry(firstKeyOf(slot));
            if (lease == null) break;
            int held = (int) (lease.getKey() >>> SERIAL_BITS);
            if (slots.get(held)) return subjectOf.apply(lease.getValue());
            slot = slots.nextSetBit(held);
        }
        return null;
    }

    private static long firstKeyOf(int slot) {
        return (long) slot << SERIAL_BITS;
    }
}
