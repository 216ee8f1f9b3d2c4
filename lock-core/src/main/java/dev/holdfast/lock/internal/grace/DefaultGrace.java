package dev.holdfast.lock.internal.grace;

import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.TimeSource;
import java.util.function.BiFunction;

/**
 * Opens a store's view with the {@linkplain GracePolicy#DEFAULT default policy} (the friend accessor pattern).
 *
 * <p>This is no method of {@link LeaseStore}, because a wrapper would forward it, and the view would then bypass that wrapper.
 */
public final class DefaultGrace {

    private static volatile BiFunction<LeaseStore, TimeSource, LeaseStore> views = (store, time) -> store;

    private DefaultGrace() {}

    /** Called once, when the Redis store's class is initialized. The function returns any other store unchanged. */
    public static void register(BiFunction<LeaseStore, TimeSource, LeaseStore> viewOf) {
        views = viewOf;
    }

    /** {@return a {@link ReclaimingStore}, or the store itself if the default does not apply to it} */
    public static LeaseStore viewOf(LeaseStore store, TimeSource time) {
        return views.apply(store, time);
    }
}
