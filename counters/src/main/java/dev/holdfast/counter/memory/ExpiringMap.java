package dev.holdfast.counter.memory;

import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.PinnedMap;
import dev.holdfast.lock.spi.Subscription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A map from names to items that expire. Operations on one name are serialized; expired items are removed by timers.
 */
final class ExpiringMap<C extends ExpiringMap.Item> {

    private final StoreTimer time;
    private final Supplier<C> factory;
    private final ConcurrentMap<String, C> items = new PinnedMap<>();

    ExpiringMap(StoreTimer time, Supplier<C> factory) {
        this.time = time;
        this.factory = factory;
    }

    /** The item of one name. Used by one thread at a time. */
    abstract static class Item {

        private @Nullable Long sweepAt;
        private Subscription sweep = () -> {};

        /** Removes expired data; false if nothing is left. */
        abstract boolean keeps(long now);

        /** The earliest time at which anything expires; null if nothing does. */
        abstract @Nullable Long nextExpiry();

        static boolean reached(@Nullable Long expiry, long now) {
            return expiry != null && expiry - now <= 0;
        }

        static @Nullable Long earlier(@Nullable Long one, @Nullable Long other) {
            if (one == null || other == null) return one == null ? other : one;
            return one - other < 0 ? one : other;
        }
    }

    /** Runs a step on the item of a name, which is created if absent, with the present time. */
    <R> CompletionStage<R> step(String name, BiFunction<C, Long, R> step) {
        if (time.isClosed()) return CompletableFuture.failedFuture(Failures.closed("the store in memory is closed"));
        return CompletableFuture.completedFuture(taken(name, step));
    }

    private <R> R taken(String name, BiFunction<C, Long, R> step) {
        Object[] result = new Object[1];
        items.compute(name, (same, present) -> {
            long now = time.nanos();
            C item = present == null || !present.keeps(now) ? factory.get() : present;
            result[0] = step.apply(item, now);
            return retain(name, item, now);
        });
        @SuppressWarnings("unchecked")
        R typed = (R) result[0];
        return typed;
    }

    private @Nullable C retain(String name, C item, long now) {
        Item scheduled = item;
        if (!item.keeps(now)) {
            scheduled.sweep.close();
            return null;
        }
        Long next = item.nextExpiry();
        if (next != null && (scheduled.sweepAt == null || next - scheduled.sweepAt < 0)) {
            scheduled.sweep.close();
            scheduled.sweepAt = next;
            scheduled.sweep = time.schedule(next - now, () -> sweep(name, item, next));
        }
        return item;
    }

    private void sweep(String name, C swept, long due) {
        items.computeIfPresent(name, (same, item) -> {
            Item scheduled = item;
            if (item != swept || scheduled.sweepAt == null || scheduled.sweepAt != due) return item;
            scheduled.sweepAt = null;
            return retain(name, item, time.nanos());
        });
    }

    /** Number of names with an item. */
    int size() {
        return items.size();
    }
}
