package dev.holdfast.examples.demo.metrics;

import com.google.gson.Gson;
import dev.holdfast.Holdfast;
import dev.holdfast.counter.micrometer.CounterMeters;
import dev.holdfast.examples.common.Web;
import dev.holdfast.lock.election.LeaderListener;
import dev.holdfast.lock.fence.FenceListener;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.lock.micrometer.MeterOptions;
import dev.holdfast.lock.micrometer.NameTagger;
import dev.holdfast.redis.micrometer.MeteredTransport;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The meters of one JVM, in a registry for Prometheus. An application needs no more than this. */
public final class Telemetry {

    /** The media type of {@link #scrape()}. */
    public static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final MeterOptions options;
    private final LockMeters locks;

    private Telemetry(NameTagger tagger) {
        options = MeterOptions.defaults().withTagger(tagger);
        locks = LockMeters.on(registry, options);
    }

    /**
     * Groups the meters by the names of the locks.
     *
     * @param prefix the common prefix of all names, which is no part of the group; may be empty
     */
    public static Telemetry withPrefix(String prefix) {
        NameTagger group = NameTagger.beforeColon();
        return new Telemetry(name -> group.tag(name.startsWith(prefix) ? name.substring(prefix.length()) : name));
    }

    /** Adds the meters to a client. */
    public Holdfast.Builder meter(Holdfast.Builder builder) {
        return builder.listener(locks)
                .listener(CounterMeters.on(registry, options))
                .transport(transport -> MeteredTransport.around(transport, registry, options));
    }

    /** Meters for a fence gate, or for another component that refuses late writes. */
    public FenceListener fence(String gate) {
        return locks.fence(gate);
    }

    /** Meters for a candidate of an election. */
    public LeaderListener election(String name) {
        return locks.election(name);
    }

    /** All meters, in Prometheus' text format. */
    public String scrape() {
        return registry.scrape();
    }

    /** Serves the meters of a JVM without a page, until it ends, and returns the address: host and port. */
    public String serve() throws IOException {
        Web web = Web.open("127.0.0.1", 0);
        web.document("/metrics", TYPE, this::scrape);
        return web.address();
    }

    /** The addresses of the meters of several JVMs, by the names of these, in the format of Prometheus' HTTP service discovery. */
    public static String targets(Map<String, String> addresses) {
        List<Map<String, ?>> groups = new ArrayList<>();
        // The name in place of the port, which is another one each time.
        addresses.forEach(
                (name, address) -> groups.add(Map.of("targets", List.of(address), "labels", Map.of("instance", name))));
        return new Gson().toJson(groups);
    }
}
