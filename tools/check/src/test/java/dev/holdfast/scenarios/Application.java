package dev.holdfast.scenarios;

import dev.holdfast.scenarios.Scenario.Connection;
import dev.holdfast.scenarios.Scenario.Primitive;
import java.util.concurrent.CompletableFuture;

/** A process with clients. All calls on one name run in order on one thread, because an {@code RLock} belongs to a thread. */
interface Application {

    enum Operation {
        /** Connects the client, unless it is connected. */
        CONNECT,
        /** Initializes the primitive, if its library requires that. */
        CREATE,
        ACQUIRE,
        /** Returns 1 if acquired, otherwise 0. */
        TRY_ACQUIRE,
        /**
         * Returns 0 if the lease had been lost, -1 if Redis did not reply, otherwise 1. A resent release that finds no lease
         * returns 1, because its first attempt may have removed the lease.
         */
        RELEASE,
        INCREMENT,
        GET,
        SET_TO_1,
        SET_TO_2
    }

    /** Calls with the same {@code group} and {@code connection} share a client. A durable primitive waits for {@code replicas}. */
    record Call(
            String group, Connection connection, Operation operation, Primitive primitive, String name, int replicas) {}

    CompletableFuture<Long> submit(Call call);

    void close();
}
