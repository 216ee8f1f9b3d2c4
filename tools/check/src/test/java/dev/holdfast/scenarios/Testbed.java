package dev.holdfast.scenarios;

import java.io.IOException;

/** The servers and applications of one event, and the fault that it injects. */
interface Testbed {

    /** Injects the fault, calls {@code begun}, and returns when the servers are available again. */
    interface Fault {
        void inject(Runnable begun) throws Exception;
    }

    /** Starts everything that the event needs. */
    Fault start(Event event) throws IOException;

    /** The clients under test. */
    Application subjects();

    /** Their competitors, which are spared the faults of the subjects' network and process. */
    Application rivals();

    /** After a failover without the old primary, durable calls fail until the new one has as many replicas. */
    default void replaceLostReplica() {}

    void close() throws Exception;
}
