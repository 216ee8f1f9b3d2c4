package dev.holdfast.spring.adapter;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.spring.internal.GraceClients;
import java.lang.System.Logger.Level;

/** An application that sets a grace period expects it to protect the locks of its adapters too. */
final class PlainLockWarning {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.spring");

    private PlainLockWarning() {}

    /**
     * Call it once, when an adapter on plain locks is created.
     *
     * @param alternative the code that creates the adapter on default locks
     */
    static void logIfGracePeriodIsSet(Holdfast holdfast, String adapter, String alternative) {
        if (!GraceClients.contains(holdfast)) return;
        LOG.log(
                Level.WARNING,
                "The grace period does not protect this " + adapter
                        + ", because it takes plain locks: after a failover or a restart of Redis, two clients may hold one lock. "
                        + alternative
                        + " takes protected locks, which do not exclude plain locks, so switch all instances at once.");
    }
}
