package dev.holdfast.redis.internal;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the properties of a {@code Script} that are not API (the friend accessor pattern). Naming that type here would create a
 * package cycle.
 */
public final class ScriptAccess {

    /** Implemented by {@code Script}. The methods are those of {@link ScriptAccess}. */
    public interface Friend {

        boolean isReadOnly(Object script);

        boolean mayRunLate(Object script);

        Object asProbe(Object script);
    }

    private static volatile @Nullable Friend friend;

    private ScriptAccess() {}

    /** Called once, when {@code Script} is initialized. */
    public static void register(Friend script) {
        friend = script;
    }

    /** {@return whether the script is marked as read-only} */
    public static boolean isReadOnly(Object script) {
        return Objects.requireNonNull(friend).isReadOnly(script);
    }

    /** {@return whether the script does no harm after its client has closed: it reads, probes, or releases what its owner holds} */
    public static boolean mayRunLate(Object script) {
        return Objects.requireNonNull(friend).mayRunLate(script);
    }

    /** {@return a copy of a script that changes nothing, which is sent as urgently as a renewal} */
    @SuppressWarnings("unchecked") // the copy of a script is a script
    public static <S> S asProbe(S script) {
        return (S) Objects.requireNonNull(friend).asProbe(script);
    }
}
