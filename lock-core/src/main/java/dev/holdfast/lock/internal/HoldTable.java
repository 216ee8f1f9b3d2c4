package dev.holdfast.lock.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one thread holds through a thread-owned lock interface. The thread may let its leases expire and never unlock, so
 * a table with more than 256 entries forgets those that were lost. Not thread-safe.
 */
public final class HoldTable<K, H> {

    private static final int MAX_LOST = 256;

    /** The least recently inspected first. */
    private final Map<K, H> holds = new LinkedHashMap<>();

    private final Predicate<H> isHeld;
    private boolean forgotLosses;

    public HoldTable(Predicate<H> isHeld) {
        this.isHeld = isHeld;
    }

    public @Nullable H get(K key) {
        return holds.get(key);
    }

    public void put(K key, H hold) {
        forgetLost();
        holds.put(key, hold);
    }

    public void remove(K key) {
        holds.remove(key);
    }

    /** Whether the thread may have locked, and lost, something that is not in the table any more. */
    public boolean forgotLosses() {
        return forgotLosses;
    }

    /** Whether the table knows nothing that a new one would not. */
    public boolean isEmpty() {
        return holds.isEmpty() && !forgotLosses;
    }

    /** Stops at the second live hold: that takes constant time, amortized, and the sweep outruns new holds. */
    private void forgetLost() {
        int live = 0;
        while (live < 2 && holds.size() > MAX_LOST) {
            Map.Entry<K, H> oldest = holds.entrySet().iterator().next();
            K key = oldest.getKey();
            H hold = oldest.getValue();
            holds.remove(key);
            if (isHeld.test(hold)) {
                holds.put(key, hold);
                live++;
            } else {
                forgotLosses = true;
            }
        }
    }
}
