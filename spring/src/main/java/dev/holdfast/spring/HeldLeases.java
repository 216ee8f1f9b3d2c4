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
     * Adds what a call holds on this thread, until {@link #leave}.
     *
     * @return what the thread held before, for {@link #leave}
     */
    static @Nullable Map<Key, SharedLease> enter(Entry entry) {
        Map<Key, SharedLease> outer = HOLDS.get();
        Map<Key, SharedLease> inner = outer == null ? new HashMap<>() : new HashMap<>(outer);
        inner.putAll(entry.holds());
        HOLDS.set(inner);
        return outer;
    }

    static void leave(@Nullable Map<Key, SharedLease> outer) {
        if (outer == null) HOLDS.remove();
        else HOLDS.set(outer);
    }
}
