package dev.holdfast.lock.internal;

import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The registry of a listener that records meters; see {@link Listeners#replaceable}. Such a listener keeps this in a private field. A
 * common supertype that is not exported would break type inference in modular applications.
 */
public final class MeterTarget {

    private static final Map<Class<?>, Function<Object, MeterTarget>> ACCESSORS = new PinnedMap<>();

    /** Untyped, because Micrometer is optional. */
    private final Object registry;

    private volatile boolean replaceable;

    public MeterTarget(Object registry) {
        this.registry = registry;
    }

    /** Called by the static initializer of a final listener class. */
    public static <L> void register(Class<L> type, Function<L, MeterTarget> accessor) {
        ACCESSORS.put(type, listener -> accessor.apply(type.cast(listener)));
    }

    static @Nullable MeterTarget of(Object listener) {
        Function<Object, MeterTarget> accessor = ACCESSORS.get(listener.getClass());
        return accessor == null ? null : accessor.apply(listener);
    }

    void makeReplaceable() {
        replaceable = true;
    }

    static boolean replaces(Object listener, Object replaced) {
        MeterTarget own = of(listener);
        MeterTarget other = of(replaced);
        return own != null
                && other != null
                && !own.replaceable
                && other.replaceable
                && own.registry.equals(other.registry);
    }
}
