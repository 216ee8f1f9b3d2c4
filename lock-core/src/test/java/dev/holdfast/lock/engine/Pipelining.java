package dev.holdfast.lock.engine;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Locks;

/** Lets the simulator check that its workload reaches the {@link ParallelAttempts}. */
public final class Pipelining {

    private Pipelining() {}

    public static boolean isActive(Locks locks) {
        return EngineAccess.client(locks).resources().stream().anyMatch(LocalResource::hasParallelAttempts);
    }

    public static boolean isMixed(Locks locks) {
        return EngineAccess.client(locks).resources().stream()
                .filter(resource ->
                        resource.hasParallelAttempts() && !resource.waiting().isEmpty())
                .anyMatch(resource -> resource.parallel().areMixed());
    }
}
