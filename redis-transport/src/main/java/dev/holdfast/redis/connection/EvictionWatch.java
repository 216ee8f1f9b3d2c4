package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Notices that a server has evicted keys, and has the leases revalidated that may be among them. The server is polled only while
 * it has a lease of this client.
 *
 * <p>A server that never evicts, or that hides its evictions, is polled once for each connection. {@link ServerProbe} warns of
 * the second kind.
 */
public final class EvictionWatch {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    private static final long INTERVAL = Duration.ofSeconds(2).toNanos();

    /** Between two revalidations: a server that is used as a cache evicts all the time. */
    private static final long SHORTEST = Duration.ofSeconds(5).toNanos();

    private static final long LOGGED = Duration.ofMinutes(10).toNanos();

    private final CommandConnection server;
    private final TimeSource time;
    private final Activity activity;
    private volatile boolean pointless;
    private volatile boolean policyKnown;
    private volatile boolean counted;

    /** The server's count at the last revalidation. 0 before the first poll, since a lease may be older than that poll. */
    private volatile long known;

    private volatile long revalidated;
    private volatile long logged;

    /** Creates a watch that polls only when it is told to. */
    public EvictionWatch(CommandConnection server, TimeSource time, Activity activity) {
        this.server = server;
        this.time = time;
        this.activity = activity;
        this.revalidated = time.nanos() - SHORTEST;
        this.logged = time.nanos() - LOGGED;
    }

    /** Runs a transport's checks every 1.5 to 2.5 s on the timer's thread. They call {@link #poll} for each server. */
    public static Subscription schedule(TimeSource time, Runnable pollAll) {
        return PeriodicTask.start(time, INTERVAL * 3 / 4, INTERVAL * 5 / 4, pollAll);
    }

    /** The connection was opened again, and may lead to another server. */
    public void reopened() {
        pointless = policyKnown = counted = false;
        known = 0;
    }

    /**
     * Polls the server if necessary. Does not block.
     *
     * @param namesHere whether the keys of a name are on this server
     */
    public void poll(Predicate<String> namesHere) {
        if (pointless || !activity.holds(namesHere)) return;
        if (!policyKnown)
            info("memory", "maxmemory_policy", policy -> {
                policyKnown = true;
                if (policy.filter("noeviction"::equals).isPresent()) pointless = true;
            });
        info("stats", "evicted_keys", count -> {
            if (count.isEmpty()) pointless = true;
            else compare(Long.parseLong(count.get()));
        });
    }

    /** Reads one field; empty if the server refuses or omits it. After any other failure the next poll tries again. */
    private void info(String section, String field, Consumer<Optional<String>> value) {
        server.command(List.of("INFO", section)).whenComplete((reply, failure) -> {
            if (failure == null) value.accept(ServerProbe.field(reply, field));
            else if (ServerProbe.isRefusal(failure)) value.accept(Optional.empty());
        });
    }

    private void compare(long count) {
        // A smaller count was reset, and has counted from 0 since.
        long evicted = count < known ? count : count - known;
        if (evicted > 0) {
            // The rest is noticed by a later poll.
            if (time.nanos() - revalidated < SHORTEST) return;
            revalidated = time.nanos();
            // The first count may be from before this client started.
            if (counted) warn(evicted);
            activity.revalidate();
        }
        known = count;
        counted = true;
    }

    private void warn(long keys) {
        if (time.nanos() - logged < LOGGED) return;
        logged = time.nanos();
        LOG.log(
                Level.WARNING,
                "Redis has evicted {0} keys, and leases may be among them: two clients may hold one lock. Set its"
                        + " maxmemory-policy to noeviction.",
                keys);
    }
}
