package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For how long a released name stays in Redis. */
class TokenMemoryTest {

    private static final Duration DEFAULT = Duration.ofMinutes(10);
    private static final Duration LONGEST = Duration.ofDays(2);

    private final RedisServer server = RedisServer.shared();

    /** With an explicit grace period, other scripts release the names. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReleaseShortensTheTtlToTenMinutesExceptForASemaphore(boolean hasGracePeriod) throws Exception {
        Holdfast.Builder builder = Holdfast.builder(server.uri());
        if (hasGracePeriod) builder.gracePeriod(Duration.ofMillis(1));
        try (Holdfast holdfast = builder.connect()) {
            Lease held = holdfast.lock("one").acquire();
            assertTtl("one}:fence", LONGEST);
            held.close();
            holdfast.all("a", "b", "c").acquire().close();
            holdfast.readWriteLock("rw").writeLock().acquire().close();
            holdfast.semaphore("s", 2).acquire().close();
        }
        for (String key : new String[] {"one}:fence", "a}:fence", "c}:fence", "rw}:rw-fence"}) assertTtl(key, DEFAULT);
        assertTtl("s}:permits-fence", LONGEST);
    }

    @Test
    void soDoesAReleaseThatFindsOnlyDeadWaiters() throws Exception {
        try (Holdfast holdfast = Holdfast.connect(server.uri())) {
            Lease lease = holdfast.lock("job").acquire();
            server.command("ZADD", "holdfast:{job}:queue", "1", "dead:1:50");
            lease.close();
        }
        assertTtl("job}:fence", DEFAULT);
    }

    @Test
    void aLongerLeaseOrSettingKeepsTheTokenLonger() throws Exception {
        try (Holdfast byDefault = Holdfast.connect(server.uri());
                Holdfast asBefore =
                        Holdfast.builder(server.uri()).tokenMemory(LONGEST).connect()) {
            byDefault
                    .lock("long", LeaseOptions.defaults().withDuration(Duration.ofHours(1)))
                    .acquire()
                    .close();
            asBefore.lock("set").acquire().close();
            assertTtl("long}:fence", Duration.ofHours(1));
            assertTtl("set}:fence", LONGEST);
        }
    }

    private void assertTtl(String key, Duration expected) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(
                                Duration.ofSeconds(Long.parseLong(server.command("TTL", "holdfast:{" + key))))
                        .as(key)
                        .isCloseTo(expected, Duration.ofMinutes(1)));
    }
}
