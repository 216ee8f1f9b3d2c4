package dev.holdfast.lock.redis;

import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.spi.Mode;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which polls of a waiter change data, and so reach the AOF and the replicas. */
@Tag("long")
@Timeout(60)
class PollWritesTest {

    private static final Duration LEASE = Duration.ofHours(1);
    private static final String QUEUE = "holdfast:{n}:queue";
    private static final String LATCH_WAITERS = "holdfast:{n}:latch-waiters";

    private final RedisServer server = RedisServer.start();
    private final RedisTransport transport = ClientLibrary.chosen().connect(server.uri());
    private final RedisLeaseStore store = RedisLeaseStore.over(transport);
    private final RedisMeetingStore meetings = RedisMeetingStore.over(transport);

    @AfterEach
    void close() {
        transport.close();
        server.close();
    }

    private Reply acquire(String client) {
        return join(store.acquire("n", new OwnerId(client, 1, LEASE), LEASE, true));
    }

    private void pollLock() {
        assertThat(acquire("waiter")).isInstanceOf(Reply.Busy.class);
    }

    private void pollLatch() {
        join(meetings.look("n", 2, "waiter"));
    }

    private void enqueue() {
        acquire("holder");
        pollLock();
        pollLatch();
    }

    private long writesOf(Runnable poll) {
        long before = changes();
        poll.run();
        return changes() - before;
    }

    private long changes() {
        String field = "rdb_changes_since_last_save:";
        return server.command("INFO", "persistence")
                .lines()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.substring(field.length()).strip()))
                .findFirst()
                .orElseThrow();
    }

    private long ttl(String key) {
        return Long.parseLong(server.command("PTTL", key));
    }

    @Test
    void aPollOfALockWritesOnlyBeforeRedisSeven() {
        enqueue();
        assertThat(writesOf(this::pollLock)).isEqualTo(transport.server().shebang() ? 0 : 1);
    }

    @Test
    void aPollOfALatchWritesNothing() {
        enqueue();
        assertThat(writesOf(this::pollLatch)).isZero();
    }

    /** An hour is what a clock that was set back leaves; dead waiters would stay for as long. */
    @ParameterizedTest
    @ValueSource(strings = {"PERSIST", "PEXPIRE 40000", "PEXPIRE 3600000"})
    void aPollRenewsATtlThatIsMissingShortOrTooLong(String change) {
        enqueue();
        for (String key : List.of(QUEUE, LATCH_WAITERS))
            server.command(change.replaceFirst(" |$", " " + key + "$0").split(" ", -1));
        pollLock();
        assertThat(ttl(QUEUE)).isBetween(240_000L, 300_000L);
        pollLatch();
        assertThat(ttl(LATCH_WAITERS)).isBetween(40_001L, 60_000L);
    }

    @Test
    void aNewWaiterRenewsTheTtl() {
        enqueue();
        server.command("PEXPIRE", QUEUE, "270000");
        acquire("newcomer");
        assertThat(ttl(QUEUE)).isGreaterThan(270_000);
    }

    @Test
    void aPollOfAReadWriteLockStillRecordsThatItsWaiterLives() {
        join(store.acquire("n", new OwnerId("holder", 1, LEASE, Mode.WRITE), LEASE, true));
        Runnable poll = () -> join(store.acquire("n", new OwnerId("waiter", 1, LEASE, Mode.WRITE), LEASE, true));
        poll.run();
        server.command("DEL", "holdfast:{n}:rw-asked");
        poll.run();
        assertThat(server.command("HKEYS", "holdfast:{n}:rw-asked")).contains("waiter:");
    }

    /** A reply would end the outage for the client, whose other calls would then stop failing fast. */
    @Test
    void aPollFailsWhileTheServerRefusesWrites() {
        enqueue();
        server.config("min-replicas-to-write", "1");
        assertThatThrownBy(this::pollLock).hasStackTraceContaining("NOREPLICAS");
        assertThatThrownBy(this::pollLatch).hasStackTraceContaining("NOREPLICAS");
    }
}
