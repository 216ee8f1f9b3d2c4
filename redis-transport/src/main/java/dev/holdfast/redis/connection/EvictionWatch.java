package dev.holdfast.redis.connection;

import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.spi.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Notices that a server has evicted keys. Leases may be among them, so whoever holds one has to ask. A server that never
 * evicts is asked once for each connection.
 */
final class EvictionWatch {

    private static final System.Logger LOG = AsyncLog.of("dev.holdfast.redis");

    /** A server that is used as a cache evicts all the time. */
    private static final long SHORTEST = Duration.ofSeconds(5).toNanos();

    private static final long LOGGED = Duration.ofMinutes(10).toNanos();

    private final CommandConnection server;
    private final TimeSource time;
    private final Runnable evicted;
    private volatile boolean never;
    private volatile OptionalLong known = OptionalLong.empty();
    private volatile long told;
    private volatile long logged;

    /** @param evicted runs when keys have been evicted since the last look */
    EvictionWatch(CommandConnection server, TimeSource time, Runnable evicted) {
        this.server = server;
        this.time = time;
        this.evicted = evicted;
        this.told = time.nanos() - SHORTEST;
        this.logged = time.nanos() - LOGGED;
    }

    /** The connection was opened again, and may lead to another server. */
    void reopened() {
        never = false;
        known = OptionalLong.empty();
    }

    /** Asks the server. Does not block. A server that does not answer, or does not say, is asked again at the next look. */
    void look() {
        if (never) return;
        if (known.isEmpty())
            server.command(List.of("INFO", "memory"))
                    .thenAccept(info -> never = String.join("\n", info).contains("maxmemory_policy:noeviction"));
        server.command(List.of("INFO", "stats")).thenAccept(info -> compare(field(info)));
    }

    private void compare(OptionalLong now) {
        OptionalLong before = known;
        if (before.isPresent() && now.isPresent() && now.getAsLong() > before.getAsLong()) {
            // The rest is noticed at a later look.
            if (time.nanos() - told < SHORTEST) return;
            told = time.nanos();
            warn(now.getAsLong() - before.getAsLong());
            evicted.run();
        }
        known = now;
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

    private static OptionalLong field(List<String> info) {
        return String.join("\n", info)
                .lines()
                .filter(line -> line.startsWith("evicted_keys:"))
                .mapToLong(line ->
                        Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
                .findFirst();
    }
}
