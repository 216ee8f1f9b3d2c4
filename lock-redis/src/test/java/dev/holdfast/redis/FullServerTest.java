package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients that start while Redis refuses {@code SUBSCRIBE}. The weekly build runs this on Redis 8.8, which does so when it is full. */
@Timeout(120)
@Tag("long")
class FullServerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @AutoClose
    private final RedisServer server = RedisServer.start();

    static Stream<Arguments> refusals() {
        return Stream.of("BUSY", "OOM")
                .flatMap(code -> Stream.of(AnyClient.values()).map(each -> arguments(code, each)));
    }

    /** Closing the result ends the refusals. */
    private AutoCloseable refuse(String code) {
        if (code.equals("BUSY")) return new BusyServer(server);
        server.config("maxmemory", "1");
        try (RedisClient subscriber = new RedisClient(URI.create(server.uri()))) {
            assumeTrue(subscriber.command("SUBSCRIBE", "any").startsWith("-OOM"), "a full server refuses SUBSCRIBE");
        }
        return () -> server.config("maxmemory", "0");
    }

    private void awaitChannel(String prefix) {
        await().until(() -> server.command("PUBSUB", "CHANNELS").contains(prefix));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void aLockClientStartsAndSubscribesLater(String code, AnyClient client) throws Exception {
        try (RedisTransport transport = client.connect(server.uri(), TIMEOUT);
                Logs logs = Logs.of("dev.holdfast.redis")) {
            // Redisson opens no connection until the script has ended: its handshake retries.
            if (client == AnyClient.REDISSON && code.equals("BUSY")) transport.subscribe("open", text -> {}, () -> {});
            AutoCloseable refusing = refuse(code);
            try (Locks locks = Locks.on(RedisLeaseStore.over(transport))) {
                refusing.close();
                assertThat(locks.lock("job").acquire().release()).isEqualTo(ReleaseOutcome.RELEASED);
                awaitChannel(Keys.channel(""));
                assertThat(logs.warnings()).singleElement().asString().contains(code, "polling");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void soDoesTheFirstLatchBesideIt(String code, AnyClient client) throws Exception {
        try (RedisTransport transport = client.connect(server.uri(), TIMEOUT);
                Locks locks = Locks.on(RedisLeaseStore.over(transport))) {
            LockLease lease = locks.lock("job").acquire();
            AutoCloseable refusing = refuse(code);
            try (Meetings meetings = Meetings.on(RedisMeetingStore.over(transport))) {
                refusing.close();
                meetings.latch("start", 1).countDown("one");
                awaitChannel(Keys.meetingChannel(""));
                awaitChannel(Keys.channel(""));
                assertThat(lease.release()).isEqualTo(ReleaseOutcome.RELEASED);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void anApplicationsOwnSubscriptionThrows(String code, AnyClient client) throws Exception {
        try (RedisTransport transport = client.connect(server.uri(), TIMEOUT)) {
            transport.subscribe("open", text -> {}, () -> {});
            AutoCloseable refusing = refuse(code);
            assertThatThrownBy(() -> transport.subscribe("news", text -> {}, () -> {}))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining(code);
            refusing.close();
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
}
