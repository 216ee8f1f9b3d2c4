package dev.holdfast.lock.engine;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.spi.Kind;
import java.lang.System.Logger.Level;
import java.util.List;

/**
 * Warns once about a thread that has waited for a second for a lock that it has acquired itself. The call does not fail,
 * because another thread may release the lease. The check runs with the lease's timer, so acquisitions pay nothing for it.
 */
final class SelfWait {

    private static final System.Logger LOG = AsyncLog.of(SelfWait.class.getName());

    private SelfWait() {}

    /** Under the mutex of the hold's resource. */
    static void check(Hold hold, List<Runnable> actions) {
        Subject held = hold.resource.subject();
        if (held.kind().isExclusive()) check(hold, hold.resource, actions);
        if (held.kind() != Kind.READ && held.kind() != Kind.WRITE) return;
        Subject otherSide = new Subject(held.kind() == Kind.READ ? Kind.WRITE : Kind.READ, held.name());
        LocalResource other = hold.resource.client().resourceOf(otherSide);
        if (other != null) actions.add(() -> other.runUnderMutex(after -> check(hold, other, after)));
    }

    private static void check(Hold hold, LocalResource awaited, List<Runnable> actions) {
        long now = awaited.client().time.nanos();
        for (AcquireRequest request : awaited.waiting().all()) {
            Acquirer caller = request.acquirer;
            if (caller == Acquirer.ASYNCHRONOUS || caller.threadId != hold.acquirer.threadId) continue;
            if (request.isWarned || now - request.startedAt < StoreLease.POLL_INTERVAL) continue;
            request.isWarned = true;
            actions.add(() -> warn(caller, request.subject));
        }
    }

    private static void warn(Acquirer caller, Subject awaited) {
        Throwable stack = new Throwable("the second call; the first was usually made by a method further down");
        stack.setStackTrace(caller.stackTrace());
        LOG.log(
                Level.WARNING,
                "thread '" + caller.threadName + "' waits for " + awaited + " while it holds it, which blocks all JVMs."
                        + " acquire() is not reentrant: use asJavaLock() for nested locking",
                stack);
    }
}
