package dev.holdfast.redis;

import static dev.holdfast.redis.TransportContract.eventually;
import static dev.holdfast.redis.testing.SentinelServers.NAME;
import static dev.holdfast.redis.testing.Stages.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClientLibrary.Application;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.ReplicatedServers;
import dev.holdfast.redis.testing.SentinelServers;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each client library obeys the failover rule with a real Sentinel. {@code PrimaryTransportTest} has the rule's details. */
@Timeout(180)
@Tag("long")
class SentinelSwitchOverTest {

    /** Notes the server's time of the first execution in each field. */
    private static final Script STAMP = Script.of(
            "stamp",
            "local now = redis.call('TIME')"
                    + " return {redis.call('HSETNX', KEYS[1], ARGV[1], now[1] .. string.format('%03d', now[2] / 1000))}");

    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    private <T extends AutoCloseable> T closedAtTheEnd(T resource) {
        started.push(resource);
        return resource;
    }

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) started.pop().close();
    }

    @Test
    void aPromotedServerGrantsNothingForItsFirstOneAndAHalfSeconds() {
        ReplicatedServers servers = closedAtTheEnd(ReplicatedServers.start(1, "--repl-diskless-sync-delay", "0"));
        RedisServer promoted = servers.replica(0);
        RedisServer sentinel = closedAtTheEnd(SentinelServers.watch(servers.primary()));
        Map<ClientLibrary, RedisTransport> transports = new EnumMap<>(ClientLibrary.class);
        for (ClientLibrary library : ClientLibrary.values()) {
            Application application = closedAtTheEnd(library.openBehind(sentinel));
            transports.put(library, closedAtTheEnd(TransportContract.transportOf(application)));
        }
        AtomicLong notAnnouncedAt = new AtomicLong(millis(promoted));
        // A Sentinel refuses until it has seen the replica.
        eventually(() -> sentinel.command("SENTINEL", "FAILOVER", NAME).equals("OK"));
        eventually(() -> {
            long now;
            try {
                now = millis(promoted);
            } catch (UncheckedIOException killed) {
                // The promotion kills all connections of that server.
                return false;
            }
            String named = sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME);
            if (named.endsWith("\n" + promoted.port())) return true;
            notAnnouncedAt.set(now);
            return false;
        });
        // The old primary takes writes for some more seconds, and no longer replicates them to the new one.
        eventually(() -> {
            List<CompletionStage<List<String>>> calls = transports.entrySet().stream()
                    .map(each -> each.getValue()
                            .eval(STAMP, List.of("first"), List.of(each.getKey().name())))
                    .toList();
            calls.forEach(call -> outcome(call));
            return promoted.command("HLEN", "first").equals("" + transports.size());
        });
        for (ClientLibrary library : transports.keySet())
            assertThat(Long.parseLong(promoted.command("HGET", "first", library.name())) - notAnnouncedAt.get())
                    .as("ms until the first script over " + library)
                    .isGreaterThanOrEqualTo(1490);
    }

    private static long millis(RedisServer server) {
        List<String> time = server.command("TIME").lines().toList();
        return Long.parseLong(time.get(0)) * 1000 + Long.parseLong(time.get(1)) / 1000;
    }
}
