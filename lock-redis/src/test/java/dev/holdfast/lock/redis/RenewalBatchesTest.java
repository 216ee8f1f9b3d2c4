package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseStore.Renewal;
import dev.holdfast.lock.spi.Mode;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.CommandProxy;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many renewals use few commands. That each has its own result is tested by the store's contract. */
@Timeout(60)
@Tag("long")
class RenewalBatchesTest {

    private static final Duration LEASE = Duration.ofMinutes(2);
    private static final Duration LONGER = Duration.ofMinutes(5);

    private static RedisServer server;

    private final OwnerId owner = new OwnerId("a", 1, Duration.ofSeconds(3));
    private final RedisTransport transport =
            ClientLibrary.chosen().shared(server.uri()).transport();
    private final RedisLeaseStore store = RedisLeaseStore.over(transport);

    @BeforeAll
    static void start() {
        server = RedisServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void clear() {
        server.command("FLUSHALL");
    }

    @AfterEach
    void close() {
        transport.close();
    }

    private List<Renewal> held(int names) {
        List<Renewal> renewals = new ArrayList<>();
        for (int i = 0; i < names; i++) {
            store.acquire("n" + i, owner, LEASE, false).toCompletableFuture().join();
            renewals.add(new Renewal("n" + i, owner, LONGER));
        }
        return renewals;
    }

    private static boolean answer(CompletionStage<Boolean> stage) {
        return stage.toCompletableFuture().join();
    }

    private long millisLeft(int name) {
        return Long.parseLong(server.command("PTTL", Keys.of("n" + name, "lock")));
    }

    @Test
    @DisplayName("a hundred renewals cost one command")
    void aHundredRenewalsAreOneCommand() {
        List<Renewal> renewals = held(250);
        store.renewAll(renewals).forEach(RenewalBatchesTest::answer);
        server.command("CONFIG", "RESETSTAT");
        assertThat(store.renewAll(renewals)).hasSize(250).allMatch(RenewalBatchesTest::answer);
        assertThat(server.command("INFO", "commandstats")).contains("cmdstat_evalsha:calls=3,");
        assertThat(millisLeft(249)).isGreaterThan(LEASE.toMillis());
    }

    @Test
    void aHundredPermitsAreRenewedByOneCommandAndEachHasItsOwnReply() {
        List<Renewal> renewals = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            OwnerId permit = new OwnerId("a", i, Duration.ofSeconds(3), Mode.permits(1, 250));
            if (i != 7)
                store.acquire("pool", permit, LEASE, false)
                        .toCompletableFuture()
                        .join();
            renewals.add(new Renewal("pool", permit, LONGER));
        }
        answer(store.renewAll(renewals.subList(0, 1)).get(0));
        server.command("CONFIG", "RESETSTAT");
        List<Boolean> held = store.renewAll(renewals).stream()
                .map(RenewalBatchesTest::answer)
                .toList();
        assertThat(server.command("INFO", "commandstats")).contains("cmdstat_evalsha:calls=3,");
        for (int i = 0; i < 250; i++) assertThat(held.get(i)).isEqualTo(i != 7);
        assertThat(store.inspector()
                        .inspect(Kind.SEMAPHORE, "pool")
                        .toCompletableFuture()
                        .join()
                        .holders())
                .hasSize(249)
                .allMatch(holder -> holder.remaining().compareTo(LEASE) > 0);
    }

    @Test
    @DisplayName("a key of another type does not prevent other renewals")
    void aForeignKeyDoesNotPreventOtherRenewals() {
        List<Renewal> renewals = held(5);
        server.command("DEL", Keys.of("n2", "lock"));
        server.command("RPUSH", Keys.of("n2", "lock"), "not", "a", "lock");
        List<CompletionStage<Boolean>> answers = store.renewAll(renewals);
        for (int i = 0; i < 5; i++) {
            if (i == 2) continue;
            assertThat(answer(answers.get(i))).isTrue();
            assertThat(millisLeft(i)).isGreaterThan(LEASE.toMillis());
        }
        assertThatThrownBy(() -> answer(answers.get(2)))
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("WRONGTYPE");
    }

    @Test
    @DisplayName("a name that the user may no longer access does not prevent other renewals")
    void aForbiddenNameDoesNotPreventOtherRenewals() {
        List<Renewal> renewals = held(5);
        server.command(
                "ACL", "SETUSER", "default", "resetkeys", "~holdfast:{n0}*", "~holdfast:{n1}*", "~holdfast:{n3}*");
        try {
            List<CompletionStage<Boolean>> answers = store.renewAll(renewals.subList(0, 4));
            assertThat(answer(answers.get(0))).isTrue();
            assertThat(answer(answers.get(1))).isTrue();
            assertThat(answer(answers.get(3))).isTrue();
            assertThatThrownBy(() -> answer(answers.get(2))).hasMessageContaining("NOPERM");
        } finally {
            server.command("ACL", "SETUSER", "default", "allkeys");
        }
    }

    @Test
    void behindAShardingProxyEachLeaseIsRenewedAlone() {
        List<Renewal> renewals = held(5);

        try (CommandProxy proxy = CommandProxy.sharding(server, "ERR 'EVAL' command keys must in same slot");
                RedisTransport sharded = ClientLibrary.chosen().connect(proxy.uri(), Duration.ofSeconds(30))) {
            assertThat(RedisLeaseStore.over(sharded).renewAll(renewals)).allMatch(RenewalBatchesTest::answer);
        }
        assertThat(millisLeft(4)).isGreaterThan(LEASE.toMillis());
    }
}
