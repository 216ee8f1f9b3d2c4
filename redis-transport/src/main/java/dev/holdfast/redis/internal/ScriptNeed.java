package dev.holdfast.redis.internal;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/** The background checks that the caller of a script needs. Not a method of {@code Script}, which is public API and depends on this package. */
@SuppressWarnings("ImmutableEnumChecker") // scripts are marked once, when their classes are initialised
public enum ScriptNeed {

    /** The replies come as pub/sub notifications, so that connection is checked for the next seconds. */
    PUB_SUB,

    /** The caller uses the result without further commands, so a clone of its process must soon find its connection broken. */
    CLONE_DETECTION;

    private final Set<Object> scripts = new CopyOnWriteArraySet<>();

    /**
     * {@return the same script, which has this need from now on}
     *
     * @param <S> {@code Script}
     * @param script a constant; copies of it are not marked
     */
    public <S> S mark(S script) {
        scripts.add(script);
        return script;
    }

    /**
     * {@return whether the script has this need}
     *
     * @param script any script
     */
    public boolean isMarked(Object script) {
        return scripts.contains(script);
    }
}
