package dev.holdfast.checkout;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import java.time.Duration;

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
