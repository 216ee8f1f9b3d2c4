package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Locks;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An observer of an election asks for the holder every second, however many candidates wait. */
@Tag("long")
class HoldersOnlyTest {

    private static final Duration LEASE = Duration.ofMinutes(2);

    @Test
    void theHolderOfALockIsReadWithoutItsQueue() {
        try (RedisServer server = RedisServer.start();
                RedisTransport transport =
                        ClientLibrary.chosen().shared(server.uri()).transport();
                Locks locks = Locks.on(RedisLeaseStore.over(transport))) {
            RedisLeaseStore store = RedisLeaseStore.over(transport);
            for (int i = 0; i < 1000; i++)
                store.acquire("leader", new OwnerId("candidate" + i, 1, LEASE), LEASE, true)
                        .toCompletableFuture()
                        .join();
            server.command("CONFIG", "RESETSTAT");
            assertThat(locks.inspector().holders(Kind.LOCK, "leader")).hasSize(1);
            String sent = server.command("INFO", "stats").replaceAll("(?s).*total_net_output_bytes:(\\d+).*", "$1");
            assertThat(Long.parseLong(sent))
                    .as("bytes of replies; the queue has 45 000")
                    .isLessThan(5000);
        }
    }
}
