package dev.holdfast.spring.adapter;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.internal.grace.UnprotectedLock;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicBoolean;

/** An application that sets a grace period expects it to protect the locks of its adapters too. Thread-safe. */
final class PlainLockWarning {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.spring");

    private final String adapter;
    private final String alternative;
    private final String ttl;
    private final AtomicBoolean hasChecked = new AtomicBoolean();

    /**
     * @param alternative the code that creates the adapter on default locks
     * @param ttl what the adapter's users call the TTL
     */
    PlainLockWarning(String adapter, String alternative, String ttl) {
        this.adapter = adapter;
        this.alternative = alternative;
        this.ttl = ttl;
    }

    /** The adapter is about to take this plain lock. Logs at most once. */
    void check(Holdfast holdfast, String key) {
        if (hasChecked.get() || hasChecked.getAndSet(true)) return;
        if (holdfast.plainLock(key) instanceof UnprotectedLock lock && lock.isGracePeriodSet())
            LOG.log(
                    Level.WARNING,
                    "The grace period does not protect this " + adapter
                            + ", because it takes plain locks: after a failover or a restart of Redis, two clients may hold one lock. "
                            + alternative
                            + " takes protected locks, which do not exclude plain locks, so switch all instances at once."
                            + " It refuses a TTL above holdfast.token-memory (the builder's tokenMemory): if you have lowered that,"
                            + " first raise it to your longest " + ttl + ".");
    }
}
