package dev.holdfast.counter.spi;

import dev.holdfast.lock.spi.Copies;
import java.util.concurrent.CompletionStage;

/** One change of one counter, and its wait for replicas: call one inherited operation, and then {@link #secure}. */
public interface SecuredChange extends CounterChanges {

    /**
     * Waits until the change has the required copies, or the timeout expires. Delays no other request. May be repeated.
     *
     * @return the copies that were confirmed; none unless the server that confirms has this very change, which a promoted replica may
     *     lack. If many changes wait, the stage may take twice the timeout
     */
    CompletionStage<Copies> secure();
}
