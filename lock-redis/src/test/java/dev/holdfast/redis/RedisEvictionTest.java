package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server that is short of memory and throws a lease away, as most hosted services do unless told otherwise. */
@Timeout(90)
@Tag("long")
class RedisEvictionTest {

    /** The next renewal is due in minutes. */
    private static final LeaseOptions LONG = LeaseOptions.defaults().withDuration(Duration.ofMinutes(10));

    @Test
    void aHolderHearsOfItBeforeTheNextRenewal() throws Exception {
        RedisServer server = RedisServer.start("--maxmemory-policy", "volatile-ttl");
        try (RedisTransport transport = ClientLibrary.chosen().connect(server.uri());
                Locks locks = Locks.on(RedisLeaseStore.over(transport))) {
            LockLease held = locks.lock("job", LONG).acquire();
            // So that the client has seen the server before.
            TimeUnit.SECONDS.sleep(3);
            evict(server, Keys.of("job", "lock"));
            assertThat(held.whenLost().toCompletableFuture().get(60, TimeUnit.SECONDS))
                    .isEqualTo(LossCause.REFUSED);
        } finally {
            server.close();
        }
    }

    private static void evict(RedisServer server, String key) {
        String used = server.command("INFO", "memory")
                .lines()
                .filter(line -> line.startsWith("used_memory:"))
                .findFirst()
                .orElseThrow()
                .substring("used_memory:".length())
                .strip();
        server.config("maxmemory", Long.toString(Long.parseLong(used) + 300_000));
        String much = "x".repeat(20_000);
        for (int i = 0; !server.command("GET", key).equals("(nil)"); i++) {
            assertThat(i).isLessThan(1_000);
            server.command("SET", "cache:" + i, much);
        }
        server.config("maxmemory", "0");
    }
}
