package dev.holdfast.scenarios;

import dev.holdfast.scenarios.Scenario.Harm;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A web server in an outage: a tenth of Tomcat's 200 threads at 30 requests a second. Calls of 6.7 s fill the pool. */
final class RequestPool {

    private static final int THREADS = 20;
    private static final long INTERVAL_MILLIS = 333;

    /** Calls may retry in the first 10 s of an outage, and fill the pool. By this time it must have drained. */
    private static final Duration GRACE = Duration.ofSeconds(25);

    private RequestPool() {}

    /** Submits requests from the beginning of the event until its end. */
    static void serve(Timeline timeline, Witness witness, Runnable request) throws InterruptedException {
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        AtomicInteger pending = new AtomicInteger();
        try {
            timeline.begun().await(Duration.ZERO);
            while (!timeline.over().isPast(Duration.ZERO)) {
                int ahead = pending.getAndIncrement();
                if (ahead >= THREADS && timeline.begun().isPast(GRACE))
                    witness.record(Harm.FULL_POOL, ahead + " requests for " + THREADS + " threads");
                pool.execute(() -> {
                    try {
                        request.run();
                    } catch (CompletionException expected) {
                        // Redis is down: a web server would respond with 503.
                        witness.record(Harm.TIMEOUT, String.valueOf(expected.getCause()));
                    } finally {
                        pending.decrementAndGet();
                    }
                });
                TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
            }
        } finally {
            pool.shutdownNow();
        }
    }
}
