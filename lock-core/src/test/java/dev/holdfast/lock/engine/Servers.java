package dev.holdfast.lock.engine;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.grace.KnownServers;
import dev.holdfast.lock.internal.grace.ReclaimingStore;

/** Shows tests what a client with a grace period knows of its servers. */
public final class Servers {

    private Servers() {}

    public static ReclaimingStore storeOf(Locks locks) {
        return (ReclaimingStore) EngineAccess.client(locks).services.store;
    }

    public static KnownServers of(Locks locks) {
        return storeOf(locks).servers();
    }

    public static boolean areSurveyed(Locks locks) {
        return of(locks).isSurveyed();
    }

    /** Whether a wait is running at any server. */
    public static boolean waits(Locks locks) {
        KnownServers servers = of(locks);
        return servers.snapshot().values().stream()
                .anyMatch(server -> server.isServing() && servers.remaining(server) > 0);
    }
}
