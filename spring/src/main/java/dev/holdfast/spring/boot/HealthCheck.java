package dev.holdfast.spring.boot;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.internal.ErrorReply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Asks every server that accepts writes, by a script that needs no rights on keys. */
final class HealthCheck {

    /** Redis 6.2 runs this even while it refuses writes, and that reply must not end the outage. */
    private static final Script ECHO = Script.of("health", "return {ARGV[1]}").asReading();

    private final Holdfast holdfast;
    private final @Nullable String server;

    /** @param server which server it is, if that is known */
    HealthCheck(Holdfast holdfast, @Nullable String server) {
        this.holdfast = holdfast;
        this.server = server;
    }

    /**
     * What the check found.
     *
     * @param failure why the client cannot work; null if it can
     */
    record Result(Map<String, Object> details, @Nullable Throwable failure) {}

    /** Blocks for the command timeout at the longest, for each server. */
    Result run() {
        Map<String, Object> details = new LinkedHashMap<>();
        if (server != null) details.put("server", server);
        RedisTransport transport;
        try {
            transport = holdfast.transport();
        } catch (IllegalStateException e) {
            details.put("server", "in memory");
            return new Result(details, null);
        }
        BackendUnavailableException outage = holdfast.connectionStatus().lastFailure();
        if (!holdfast.connectionStatus().connected() && outage != null) return new Result(details, outage);
        try {
            long slowest = 0;
            for (RedisTransport node : transport.nodes()) slowest = Math.max(slowest, roundTripNanos(node));
            details.put("version", transport.server().version());
            details.put("roundTrip", String.format(Locale.ROOT, "%.1f ms", slowest / 1e6));
            return new Result(details, null);
        } catch (CompletionException e) {
            return new Result(details, e.getCause() == null ? e : e.getCause());
        } catch (BackendUnavailableException | OutcomeUnknownException e) {
            return new Result(details, e);
        }
    }

    private static long roundTripNanos(RedisTransport node) {
        long start = System.nanoTime();
        try {
            node.eval(ECHO, List.of(), List.of("PONG")).toCompletableFuture().join();
        } catch (CompletionException e) {
            // The service has replied, and locks and counters work on it: their scripts have keys.
            if (!ErrorReply.rejectsKeylessScript(e)) throw e;
        }
        return System.nanoTime() - start;
    }
}
