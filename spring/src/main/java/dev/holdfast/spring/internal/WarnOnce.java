package dev.holdfast.spring.internal;

import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Logs a warning once for each place in the application, such as a method. Places are never evicted, so they must not contain
 * unbounded data such as lock names. Thread-safe.
 */
public final class WarnOnce {

    private final System.Logger log;
    private final Set<String> suppressed = ConcurrentHashMap.newKeySet();

    /** Creates an instance that has logged nothing. */
    public WarnOnce(System.Logger log) {
        this.log = log;
    }

    /** Logs the message, unless the place {@linkplain #isSuppressed is suppressed}. */
    public void warn(String place, Supplier<String> message) {
        if (suppressed.add(place)) log.log(Level.WARNING, message.get());
    }

    /** Prevents any later warning for this place. */
    public void suppress(String place) {
        suppressed.add(place);
    }

    /** Whether the place has had its warning, or was passed to {@link #suppress}. */
    public boolean isSuppressed(String place) {
        return suppressed.contains(place);
    }
}
