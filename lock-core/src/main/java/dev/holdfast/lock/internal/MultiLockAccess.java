package dev.holdfast.lock.internal;

import dev.holdfast.lock.MultiLock;
import dev.holdfast.lock.Subject;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives other modules the part of {@link MultiLock} that is not API (the friend accessor pattern). */
public abstract class MultiLockAccess {

    private static volatile @Nullable MultiLockAccess instance;

    /** For {@link MultiLock} only. */
    protected MultiLockAccess() {}

    /** Called once, when {@link MultiLock} is initialized. */
    public static void register(MultiLockAccess access) {
        instance = access;
    }

    /** {@return the accessor} */
    public static MultiLockAccess get() {
        try {
            MethodHandles.lookup().ensureInitialized(MultiLock.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("MultiLock is public", e);
        }
        return Objects.requireNonNull(instance);
    }

    /**
     * Returns the same locks, whose acquisitions report their progress.
     *
     * @param progress receives the first lock that the call does not hold yet, on any thread; must not block
     */
    public abstract MultiLock reporting(MultiLock locks, Consumer<Subject> progress);
}
