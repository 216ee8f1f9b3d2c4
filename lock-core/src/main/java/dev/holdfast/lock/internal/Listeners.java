package dev.holdfast.lock.internal;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;

/** The listeners of one client, or none. What one of them throws is logged, and reaches neither the next nor the client. */
public final class Listeners<L> {

    private final Class<L> type;
    private final List<L> listeners;

    /** @param type the listeners' interface; also the name of their log */
    public Listeners(Class<L> type, List<L> listeners) {
        this.type = type;
        this.listeners = listeners;
    }

    public boolean isEmpty() {
        return listeners.isEmpty();
    }

    /**
     * Notifies each listener in order. Values that an event needs, such as a duration, should be computed inside {@code
     * event}: without a listener it does not run.
     */
    public void tell(Consumer<L> event) {
        for (L listener : listeners) {
            try {
                event.accept(listener);
            } catch (Throwable e) {
                AsyncLog.of(type.getName()).log(Level.WARNING, "a " + type.getSimpleName() + " failed", e);
            }
        }
    }
}
