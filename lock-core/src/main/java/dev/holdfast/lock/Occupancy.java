package dev.holdfast.lock;

import java.time.Duration;

/**
 * A live view of what one client holds and waits for, for metrics. Local, without I/O. Safe for use by many threads.
 *
 * <p>Each visit walks over all names that this client uses and locks each of them for a moment. So call it now and
 * then, as for a scrape of metrics, and do not expect a snapshot of a single moment. To see all clients of the store,
 * use an {@link dev.holdfast.lock.inspect.Inspector}.
 */
public interface Occupancy {

    /**
     * Receives the holds and the waiting callers. Called on the thread that calls {@link Occupancy#visit}; no internal
     * lock is held meanwhile.
     */
    interface Visitor {

        /**
         * Reports one lease that a caller holds.
         *
         * @param subject what is held
         * @param held for how long it has been held
         * @param remaining the time until it expires if it is not renewed
         */
        void held(Subject subject, Duration held, Duration remaining);

        /**
         * Reports one caller that waits and has no lease yet. Includes callers whose first request the store has not
         * answered yet, but no candidates of elections.
         *
         * @param subject what the caller waits for
         * @param waited for how long it has waited
         */
        void waiting(Subject subject, Duration waited);
    }

    /**
     * Reports every hold and every waiting caller of this client to the visitor, and then returns.
     *
     * @param visitor is called on this thread
     */
    void visit(Visitor visitor);
}
