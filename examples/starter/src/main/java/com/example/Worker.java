package com.example;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.PermitLease;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** One of several instances that share a batch of jobs. Each job charges an account through a payment gateway. */
public class Worker {

    static final int JOBS = 300;

    /** The work. A real one stores the fencing token with each write, and rejects a write with an older token. */
    interface Gateway {
        void charge(long job, String account, long fencingToken) throws InterruptedException;
    }

    volatile boolean stopping;

    /** Works until the batch is empty or this worker is stopping. Returns how many jobs all instances have done. */
    long run(Holdfast holdfast, String batch, Gateway gateway) throws InterruptedException {
        CounterOptions once = CounterOptions.defaults().withExactlyOnce(true); // a lost reply skips no job
        AtomicCounter next = holdfast.counter("next:" + batch, once);
        AtomicCounter done = holdfast.counter("done:" + batch, once);
        while (!stopping) {
            long job = next.increment(); // no other instance gets this number
            if (job > JOBS) break;
            String account = "account:" + new Random(job).nextInt(5); // look the job up in your database here
            try (LockLease lease = holdfast.lock(account).acquire(); // one job per account at a time
                    PermitLease permit = holdfast.semaphore("payments", 2).acquire()) { // two calls at a time
                gateway.charge(job, account, lease.fencingToken());
            } catch (RuntimeException failure) {
                throw new IllegalStateException("job " + job + " failed, and no instance will retry it", failure);
            }
            done.increment();
        }
        return done.get();
    }

    public static void main(String[] args) throws Exception {
        Worker worker = new Worker();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> { // Ctrl-C or SIGTERM: finish the current job first
            worker.stopping = true;
            closed.join();
        }));
        String redis = System.getProperty("redis", "redis://localhost:6379");
        String batch = System.getProperty("batch", "1");
        try (Metrics metrics = new Metrics();
                Holdfast holdfast = metrics.addTo(Holdfast.builder(redis)).connect()) {
            System.out.println("metrics at " + metrics.url());
            long done = worker.run(holdfast, batch, (job, account, token) -> {
                Thread.sleep(200);
                System.out.println("job " + job + " charged " + account + ", fencing token " + token);
            });
            System.out.println("batch " + batch + ": " + done + " of " + JOBS + " jobs done so far, by all instances");
        } finally {
            closed.complete(null);
        }
    }
}
