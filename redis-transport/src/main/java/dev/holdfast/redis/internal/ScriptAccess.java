package dev.holdfast.redis.internal;

import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives the transports the property of a {@code Script} that is not API (the friend accessor pattern). */
public final class ScriptAccess {

    private static volatile @Nullable Predicate<Object> readOnly;

    private ScriptAccess() {}

    /**
     * Called once, when {@code Script} is initialized.
     *
     * @param isReadOnly reads the property
     */
    public static void register(Predicate<Object> isReadOnly) {
        readOnly = isReadOnly;
    }

    /**
     * {@return whether the script is marked as read-only}
     *
     * @param script a {@code Script}; naming that type here would create a package cycle
     */
    public static boolean isReadOnly(Object script) {
        return Objects.requireNonNull(readOnly).test(script);
    }
}
