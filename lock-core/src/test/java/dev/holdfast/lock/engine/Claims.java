package dev.holdfast.lock.engine;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Locks;
import java.time.Duration;

/** For tests of the order of waiting in real time: on a busy machine a waiter with the usual claim can miss its turn. */
public final class Claims {

    private Claims() {}

    /** Gives the waiters of this client at least so long to confirm a grant. */
    public static Locks atLeast(Duration claim, Locks locks) {
        EngineAccess.client(locks).services.owners.claims.shortest = claim;
        return locks;
    }
}
