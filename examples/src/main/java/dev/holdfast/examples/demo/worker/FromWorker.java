package dev.holdfast.examples.demo.worker;

import java.util.List;

/**
 * Messages from a worker to the coordinator. Times are monotonic nanoseconds, on the same clock in all processes of a
 * machine.
 */
public sealed interface FromWorker {

    /**
     * The first message: the worker begins.
     *
     * @param meters where its meters can be read: host and port
     */
    record Ready(String meters) implements FromWorker {}

    /** The thread has completed all its orders, and needs more. */
    record OrderRequest(int thread) implements FromWorker {}

    /** The thread begins to acquire the account's lock. */
    record Waiting(int thread, String order, String account, long at) implements FromWorker {}

    /**
     * The thread holds the account's lock and will now process the order.
     *
     * @param until when the lease ends unless it is renewed
     * @param waited nanoseconds from the request to the lease
     * @param arrival how the lease was acquired, as reported to the lock's listener
     */
    record Holding(
            int thread, String order, String account, long token, long at, long until, long waited, String arrival)
            implements FromWorker {}

    /**
     * The thread has done its work and will now release the lock.
     *
     * @param held whether the lease was still valid by then
     */
    record Leaving(int thread, long at, boolean held, Result result) implements FromWorker {}

    /** The thread begins to acquire a permit of the gateway's semaphore. */
    record PermitRequested(int thread, long at) implements FromWorker {}

    /**
     * The thread holds a permit.
     *
     * @param until when the lease ends unless it is renewed
     */
    record PermitAcquired(int thread, long requested, long at, long until) implements FromWorker {}

    /**
     * The thread will now release its permit.
     *
     * @param held whether the lease was still valid by then
     */
    record PermitReleased(int thread, long at, boolean held) implements FromWorker {}

    /** A lease was lost, as reported to the lock's listener. */
    record Lost(String account, String cause) implements FromWorker {}

    /** Something failed. */
    record Trouble(String text) implements FromWorker {}

    /** The outcome of an order under one hold. */
    enum Outcome {
        ACCEPTED,
        REJECTED,
        DUPLICATE,
        /** The ledger refused the write of a hold that had been lost; the order is tried again. */
        REFUSED
    }

    /**
     * What came of an order.
     *
     * @param newer the token that refused the write, or 0
     * @param doubts counter changes that nobody knows the outcome of
     */
    record Result(Outcome outcome, long newer, List<Doubt> doubts) {}

    /**
     * A counter change with an unknown outcome.
     *
     * @param change by how much the counter then differs from the ledger
     */
    record Doubt(String order, String counter, long change) {}
}
