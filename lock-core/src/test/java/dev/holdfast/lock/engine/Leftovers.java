package dev.holdfast.lock.engine;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Locks;
import java.util.List;

/** Ends a client after a test, without the grace period that {@code close()} gives to the holders that the test left behind. */
public final class Leftovers {

    private Leftovers() {}

    public static void releaseAndClose(Locks locks) {
        for (LocalResource resource : List.copyOf(EngineAccess.client(locks).resources())) {
            List<Hold> holds = resource.callUnderMutex(actions -> resource.storeLeases().stream()
                    .flatMap(lease -> lease.holds().stream())
                    .toList());
            resource.close(EngineAccess.client(locks).shutdown);
            for (Hold hold : holds) {
                var _ = hold.release();
            }
        }
        locks.close();
    }
}
