package dev.holdfast.spring;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The position of a {@link ReactiveWork} among nested guarded calls. Thread-safe.
 *
 * <p>A poller may start each call with the context of the previous one. So the context carries this scope instead of the work, and
 * an ended scope unlinks its ended ancestors: otherwise all earlier calls would stay on the heap.
 */
final class CallScope {

    /** The unfinished calls inside the outermost one. Shared, because a map for each call would make recursion quadratic. */
    private final Map<CallScope, ReactiveWork> innerCalls;

    private volatile @Nullable CallScope parent;
    private volatile boolean hasNested;
    private volatile boolean aborted;
    private volatile boolean ended;

    CallScope(@Nullable CallScope parent) {
        this.parent = parent;
        this.innerCalls = parent == null ? new ConcurrentHashMap<>() : parent.innerCalls;
    }

    void begin(ReactiveWork work) {
        CallScope outer = parent;
        if (outer == null) return;
        outer.hasNested = true;
        innerCalls.put(this, work);
    }

    void end() {
        innerCalls.remove(this);
        CallScope outer = parent;
        while (outer != null && outer.ended && !outer.aborted) outer = outer.parent;
        parent = outer;
        ended = true;
    }

    void abort() {
        aborted = true;
    }

    /** Whether this call or one around it was aborted. */
    boolean isAborted() {
        return aborted || isInside(outer -> outer.aborted);
    }

    /** The unfinished calls inside this one, at any depth, that meet the condition. */
    Stream<ReactiveWork> nested(Predicate<ReactiveWork> condition) {
        if (!hasNested) return Stream.empty();
        return innerCalls.entrySet().stream()
                .filter(call -> condition.test(call.getValue()) && call.getKey().isInside(this::equals))
                .map(Map.Entry::getValue);
    }

    private boolean isInside(Predicate<CallScope> call) {
        for (CallScope outer = parent; outer != null; outer = outer.parent) if (call.test(outer)) return true;
        return false;
    }
}
