package dev.holdfast.examples.demo.metrics;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.micrometer.CounterMeters;
import dev.holdfast.examples.common.Workshop;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.micrometer.MeteredTransport;
import dev.holdfast.rig.LocalRedis;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** A real server and an application with real meters, in which a test causes one kind of trouble. */
final class Incident implements AutoCloseable {

    static final String NAME = "orders:1";

    private final Workshop cleanup = new Workshop();
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    final LockMeters meters = LockMeters.on(registry);
    private final CounterMeters counterMeters = CounterMeters.on(registry);
    final LocalRedis redis = server("--enable-debug-command", "local");

    private Scrape before = scrape();

    /** Starts another server. */
    LocalRedis server(String... settings) {
        LocalRedis server = LocalRedis.start(settings);
        // A server that is frozen, or runs a script, does not shut down.
        cleanup.add(server);
        cleanup.add(server::kill);
        return server;
    }

    <T extends AutoCloseable> T closedLater(T resource) {
        cleanup.add(resource);
        return resource;
    }

    /** Connects a client that has taken a lock once. The incident begins after that. */
    Holdfast connect() throws InterruptedException {
        return connect(redis.uri(), UnaryOperator.identity());
    }

    Holdfast connect(String uri, UnaryOperator<Holdfast.Builder> settings) throws InterruptedException {
        return connect(uri, settings, UnaryOperator.identity());
    }

    Holdfast connect(String uri, UnaryOperator<Holdfast.Builder> settings, UnaryOperator<RedisTransport> wrapper)
            throws InterruptedException {
        Holdfast holdfast = closedLater(settings.apply(Holdfast.builder(uri)
                        .patience(Duration.ofMillis(300))
                        .listener(meters)
                        .listener(counterMeters)
                        .transport(transport -> MeteredTransport.around(wrapper.apply(transport), registry)))
                .connect());
        acquire(holdfast.lock("warm-up")).close();
        // A script's first round trips are recorded after its reply, and must not count as part of the incident.
        until(() -> scrape().max("holdfast_redis_roundtrip_seconds_count{script=\"lock_leave\"") > 0);
        begin();
        return holdfast;
    }

    /** The retry timeout is short, so on a busy machine a call may fail before any fault. */
    private static LockLease acquire(DistributedLock lock) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return lock.acquire();
            } catch (HoldfastException e) {
                if (attempt == 10) throw e;
            }
        }
    }

    /** Takes the lock, and keeps it reachable until the end. */
    LockLease hold(Holdfast holdfast, int leaseSeconds) throws InterruptedException {
        LeaseOptions options = LeaseOptions.defaults().withDuration(Duration.ofSeconds(leaseSeconds));
        LockLease lease = acquire(holdfast.lock(NAME, options));
        cleanup.add(lease::releaseAsync);
        return lease;
    }

    /** Sends inline commands on a connection that stays open, without waiting for the replies. */
    void send(String commands) throws IOException {
        Socket socket = closedLater(new Socket(redis.host(), redis.port()));
        socket.getOutputStream().write((commands + "\r\n").getBytes(StandardCharsets.UTF_8));
    }

    /** What has happened so far is not part of the incident. */
    void begin() {
        before = scrape();
    }

    /** Lets an acquisition fail, and returns what the meters show if that goes on. */
    Recording failing(Holdfast holdfast) {
        assertThatThrownBy(() -> holdfast.lock("orders:2").acquire()).isInstanceOf(HoldfastException.class);
        return lasting();
    }

    /** What the meters show if all since the beginning repeats itself between any two scrapes. */
    Recording lasting() {
        return new Recording(before, scrape(), true);
    }

    /** Waits until a series with this prefix is above zero, and returns what the meters show if nothing else happens. */
    Recording once(String series) {
        until(() -> scrape().max(series) > 0);
        return new Recording(before, scrape(), false);
    }

    Scrape scrape() {
        return new Scrape(registry.scrape());
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .atMost(Duration.ofSeconds(60))
                .until(condition);
    }

    @Override
    public void close() {
        cleanup.close();
    }
}
