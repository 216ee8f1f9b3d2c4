package dev.holdfast.lock.engine;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.internal.ReclaimingStore;

/** Shows tests what a client with a grace period knows of its servers. */
public final class Servers {

    private Servers() {}

    public static boolean areSurveyed(Locks locks) {
        return ((ReclaimingStore) EngineAccess.client(locks).services.store)
                .servers()
                .isSurveyed();
    }
}
