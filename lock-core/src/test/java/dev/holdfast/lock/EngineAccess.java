package dev.holdfast.lock;

import dev.holdfast.lock.engine.LockClient;
import java.util.function.LongSupplier;

/** Gives tests access to package-private members of the engine. */
public final class EngineAccess {

    private EngineAccess() {}

    /** Sets a client id and random numbers that are the same in every run. */
    public static Locks.Builder withClientId(Locks.Builder builder, String clientId, LongSupplier random) {
        return builder.clientId(clientId, random);
    }

    /** The number of names that this client holds or waits for. */
    public static int names(Locks locks) {
        return locks.client.size();
    }

    /** The engine behind this client. */
    public static LockClient client(Locks locks) {
        return locks.client;
    }
}
