package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.meeting.Meetings;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.redis.RedisMeetingStore;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.redis.testing.AnyClient;
import dev.holdfast.redis.testing.BusyServer;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.RedisClient;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients that start while Redis refuses {@code SUBSCRIBE}. The weekly build runs this on Redis 8.8, which does so when it is full. */
@Timeout(120)
@Tag("long")
class FullServerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @AutoClose
    private final RedisServer server = RedisServer.start();

    @ParameterizedTest
    @EnumSource
    void aClientStartsWhileRedisIsBusy(AnyClient client) throws Exception {
        try (RedisTransport transport = client.connect(server.uri(), TIMEOUT)) {
            // Redisson opens no connection until the script has ended: its handshake retries.
            if (client == AnyClient.REDISSON) transport.subscribe("earlier", message -> {}, () -> {});
            startsAndSubscribesLater(transport, new BusyServer(server), "BUSY");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClientStartsWhileRedisIsOutOfMemory(AnyClient client) throws Exception {
        server.config("maxmemory", "1");
        try (RedisClient subscriber = new RedisClient(URI.create(server.uri()))) {
            assumeTrue(subscriber.command("SUBSCRIBE", "any").startsWith("-OOM"), "a full server refuses SUBSCRIBE");
        }
        try (RedisTransport transport = client.connect(server.uri(), TIMEOUT)) {
            startsAndSubscribesLater(transport, () -> server.config("maxmemory", "0"), "OOM");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMissingChannelPermissionFailsAtOnce(AnyClient client) {
        server.command("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all", "resetchannels");
        try (RedisTransport transport = client.connect(server.uri("app", "secret"), TIMEOUT)) {
            assertThatThrownBy(() -> Locks.on(RedisLeaseStore.over(transport)))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining("NOPERM");
        }
    }

    private void startsAndSubscribesLater(RedisTransport transport, AutoCloseable refusing, String code)
            throws Exception {
        try (Logs logs = Logs.of("dev.holdfast.redis");
                Locks locks = Locks.on(RedisLeaseStore.over(transport));
                Meetings meetings = Meetings.on(RedisMeetingStore.over(transport))) {
            assertThatThrownBy(() -> transport.subscribe("news", message -> {}, () -> {}))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining(code);
            refusing.close();

            try (LockLease lease = locks.lock("job").acquire()) {
                assertThat(lease.isHeld()).isTrue();
            }
            meetings.latch("start", 1).countDown("one");
            await().until(() -> server.command("PUBSUB", "CHANNELS").contains(Keys.channel("")));
            await().until(() -> server.command("PUBSUB", "CHANNELS").contains(Keys.meetingChannel("")));
            assertThat(logs.warnings()).singleElement().asString().contains(code, "polling");
        }
    }
}
