package dev.holdfast.spring;

import dev.holdfast.lock.Subject;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What guarded methods hold on each thread, so that nested calls go on at once instead of waiting for themselves. */
final class HeldLeases {

    private static final ThreadLocal<@Nullable Map<Key, SharedLease>> HOLDS = new ThreadLocal<>();

    private HeldLeases() {}

    /** A name of one client: another client may use another server. */
    record Key(GuardedClient client, Subject subject) {}

    static @Nullable SharedLease find(Key key) {
        Map<Key, SharedLease> holds = HOLDS.get();
        return holds == null ? null : holds.get(key);
    }

    /** All holds of this thread; one of several names counts once for each. */
    static Collection<SharedLease> all() {
        Map<Key, SharedLease> holds = HOLDS.get();
        return holds == null ? List.of() : holds.values();
    }

    /**
     * Adds what a call holds on this thread, until {@link #leave}. Copies nothing: the outer call may hold many locks, and make a
     * nested call for each.
     *
     * @return what the thread held of the same names before, for {@link #leave}
     */
    static Map<Key, @Nullable SharedLease> enter(Entry entry) {
        Map<Key, @Nullable SharedLease> outer = new HashMap<>();
        entry.holds().forEach((key, hold) -> outer.put(key, own().put(key, hold)));
        return outer;
    }

    static void leave(Map<Key, @Nullable SharedLease> outer) {
        Map<Key, SharedLease> holds = own();
        outer.forEach((key, hold) -> {
            if (hold == null) holds.remove(key);
            else holds.put(key, hold);
        });
        if (holds.isEmpty()) HOLDS.remove();
    }

    private static Map<Key, SharedLease> own() {
        Map<Key, SharedLease> holds = HOLDS.get();
        if (holds == null) {
            holds = new HashMap<>();
            HOLDS.set(holds);
        }
        return holds;
    }
}
