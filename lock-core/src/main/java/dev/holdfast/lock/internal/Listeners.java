package dev.holdfast.lock.internal;

import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The listeners of one client, or none. What one of them throws is logged, and reaches neither the next nor the client. */
public final class Listeners<L> {

    private final Class<L> type;
    private final List<L> listeners;

    /** @param type the listeners' interface; also the name of their log */
    public Listeners(Class<L> type, List<L> listeners) {
        this.type = type;
        this.listeners = listeners;
    }

    /**
     * Joins two listeners. One that is part of both is notified once.
     *
     * @param parts returns what a listener was joined from; null if it is a single one
     */
    public static <L> Listeners<L> join(Class<L> type, L first, L second, Function<L, @Nullable Listeners<L>> parts) {
        return new Listeners<>(type, distinct(Stream.of(first, second).flatMap(each -> {
            Listeners<L> several = parts.apply(each);
            return several == null ? Stream.of(each) : several.listeners.stream();
        })));
    }

    /** Marks default meters, which are dropped when they are joined with other meters on the same registry. */
    public static <L> L replaceable(L meters) {
        Objects.requireNonNull(MeterTarget.of(meters)).makeReplaceable();
        return meters;
    }

    /** Drops {@linkplain #replaceable replaced} meters, and repeats by identity: equal listeners may still be two. */
    public static <L> List<L> distinct(Stream<L> listeners) {
        Set<L> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<L> all = listeners.filter(seen::add).toList();
        return all.stream()
                .filter(each -> all.stream().noneMatch(other -> MeterTarget.replaces(other, each)))
                .toList();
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
