package dev.holdfast.redis;

import static dev.holdfast.redis.testing.Stages.failure;
import static dev.holdfast.redis.testing.Stages.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that was given the address of a replica. */
@Timeout(60)
@Tag("long")
class RedisReplicaAddressTest {

    private static final Duration LEASE = Duration.ofSeconds(20);

    @Test
    void eachFailureSaysThatTheServerIsAReplica() {
        RedisServer primary = RedisServer.start();
        RedisServer replica = primary.startReplica();
        // On a loaded machine the first probe may exceed the short timeout.
        try (RedisTransport transport = Awaitility.await()
                .atMost(Duration.ofSeconds(40))
                .ignoreExceptionsMatching(e -> String.valueOf(e.getMessage()).endsWith("no answer within 200 ms"))
                .until(() -> connect(replica.uri()), connected -> true)) {
            RedisLeaseStore store = RedisLeaseStore.over(transport);
            // The connection is dropped again and again, because another one may lead to the primary. The reason must
            // be reported then, too.
            List<String> said = new ArrayList<>();
            while (said.stream().filter(each -> !each.contains("READONLY")).count() < 100) {
                String message = refusal(store);
                // On a loaded machine even a refusal may exceed the short timeout.
                if (!message.endsWith("outcome unknown: no answer within 200 ms")) said.add(message);
            }
            assertThat(said).allMatch(each -> each.contains("replica"));
            replica.command("REPLICAOF", "NO", "ONE");
            Awaitility.await().ignoreExceptions().until(() -> failureOrNone(store) == null);
        } finally {
            replica.close();
            primary.close();
        }
    }

    private static String refusal(RedisLeaseStore store) {
        return failure(store.acquire("job", new OwnerId("a", 1, Duration.ofSeconds(3)), LEASE, true))
                .getMessage();
    }

    /** Uses a managed client if the library has one. */
    private static RedisTransport connect(String uri) {
        Duration timeout = Duration.ofMillis(200);
        return ClientLibrary.chosen() == ClientLibrary.LETTUCE
                ? LettuceTransport.builder(uri).commandTimeout(timeout).connect()
                : ClientLibrary.chosen().connect(uri, timeout);
    }

    private static Throwable failureOrNone(RedisLeaseStore store) {
        return outcome(store.acquire("job", new OwnerId("b", 1, Duration.ofSeconds(3)), LEASE, true));
    }
}
