package dev.holdfast.checkout;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import java.time.Duration;

/**
 * A recipe of docs/features/checkouts.md: a request starts a job, and further requests are refused until a worker has finished it.
 *
 * <ul>
 *   <li>If the message arrives twice, the second delivery waits for the lock, finds the job done, and runs nothing.
 *   <li>If the checkout has expired or was lost, the worker takes it again, and runs the job.
 *   <li>If another job has taken the checkout meanwhile, the worker throws. A redelivery runs the job after the newer one.
 *   <li>If the work throws or the worker is killed, the job keeps its checkout, and the redelivery runs it again. After a kill, the
 *       redelivery first waits for the lock's lease to expire.
 *   <li>If {@code enqueue} throws, the checkout stays, because the message may have been sent. Without a message or a repeated
 *       request, it expires after its TTL.
 * </ul>
 */
final class ExclusiveJobs {
    interface Jobs { // your queue and your database
        void enqueue(String name, String jobId);

        boolean isDone(String jobId);

        /** Does the work, and marks the job as done. Throws if it fails, or if the lease is lost. */
        void run(String jobId, LockLease lease);
    }

    private static final Duration TTL = Duration.ofMinutes(30); // must cover queueing and work

    private final Holdfast holdfast;
    private final LeaseOptions options; // usually LeaseOptions.defaults()
    private final Jobs jobs;

    ExclusiveJobs(Holdfast holdfast, LeaseOptions options, Jobs jobs) {
        this.holdfast = holdfast;
        this.options = options;
        this.jobs = jobs;
    }

    /** The request. Returns false if another job is queued or running. If it throws, repeat it with the same id. */
    boolean submit(String name, String jobId) {
        if (!new Checkout(holdfast, name, TTL).take(jobId)) return false;
        jobs.enqueue(name, jobId);
        return true;
    }

    /** The worker. Acknowledge the message only if this method returns normally. */
    void onMessage(String name, String jobId) throws InterruptedException {
        Checkout checkout = new Checkout(holdfast, name, TTL);
        try (LockLease lease = holdfast.lock(name, options).acquire()) {
            if (!jobs.isDone(jobId)) {
                if (!checkout.take(jobId)) { // extends the checkout, or takes it again if it has expired
                    throw new IllegalStateException("job " + jobId + " must be retried: another job holds " + name);
                }
                jobs.run(jobId, lease);
            }
            checkout.release(jobId); // not after an exception: the job keeps its checkout for the retry
        }
    }
}
