package dev.holdfast.redis;

import static dev.holdfast.redis.testing.Stages.failure;
import static dev.holdfast.redis.testing.Stages.join;
import static dev.holdfast.redis.testing.Stages.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A primary that becomes a replica and takes writes all the same, for clients that know it by a plain address. */
@Timeout(60)
@Tag("long")
class RedisDemotedServerTest {

    private static final Duration LEASE = Duration.ofSeconds(20);

    private int number;

    @Test
    void grantsNothingAnyMore() {
        RedisServer primary = RedisServer.start();
        RedisServer demoted = RedisServer.start("--replica-read-only", "no");
        try (RedisTransport transport = ClientLibrary.chosen().connect(demoted.uri())) {
            RedisLeaseStore store = RedisLeaseStore.over(transport);
            assertThat(join(acquire(store))).isInstanceOf(Reply.Granted.class);
            demoted.command("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
            Awaitility.await().until(() -> outcome(acquire(store)) != null);
            for (int i = 0; i < 200; i++) assertThat(failure(acquire(store))).isNotNull();
            demoted.command("REPLICAOF", "NO", "ONE");
            Awaitility.await().until(() -> outcome(acquire(store)) == null);
        } finally {
            demoted.close();
            primary.close();
        }
    }

    /** A lock of its own each time. */
    private CompletionStage<Reply> acquire(RedisLeaseStore store) {
        number++;
        return store.acquire("job" + number, new OwnerId("a", number, Duration.ofSeconds(3)), LEASE, false);
    }
}
