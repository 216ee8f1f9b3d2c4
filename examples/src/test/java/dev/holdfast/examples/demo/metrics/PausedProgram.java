package dev.holdfast.examples.demo.metrics;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.rig.ParentJvm;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.time.Duration;

/** A JVM that a test pauses while it holds a short and a long lease. It answers each request with its meters. */
final class PausedProgram {

    static final Duration LONG_LEASE = Duration.ofSeconds(12);

    record Request() {}

    private PausedProgram() {}

    /** Takes the address of Redis. */
    public static void main(String[] args) throws IOException, InterruptedException {
        ParentJvm parent = ParentJvm.connect();
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (Holdfast holdfast = Holdfast.builder(args[0])
                        .listener(LockMeters.on(registry))
                        .connect();
                LockLease longer = hold(holdfast, "long", LONG_LEASE);
                LockLease shorter = hold(holdfast, "short", Duration.ofSeconds(3))) {
            while (longer.fencingToken() > 0 && shorter.fencingToken() > 0) {
                parent.next(Request.class);
                parent.send(new Scrape(registry.scrape()));
            }
        }
    }

    private static LockLease hold(Holdfast holdfast, String name, Duration lease) throws InterruptedException {
        return holdfast.lock(name, LeaseOptions.defaults().withDuration(lease)).acquire();
    }
}
