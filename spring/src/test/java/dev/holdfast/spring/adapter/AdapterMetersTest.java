package dev.holdfast.spring.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.redis.testing.RedisServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** What the meters show of the adapters' locks. */
class AdapterMetersTest {

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final Holdfast holdfast = Holdfast.builder(RedisServer.shared().uri())
            .listener(LockMeters.on(meters))
            .connect();

    @AfterEach
    void close() {
        holdfast.close();
    }

    private HoldfastLockRegistry registry(boolean plain) {
        return plain
                ? HoldfastLockRegistry.onPlainKeys(holdfast, "metered")
                : new HoldfastLockRegistry(holdfast, "metered");
    }

    @Test
    void groupsAreTheNamesThatTheApplicationGave() {
        List.of(
                        new HoldfastLockProvider(holdfast, "default").lock(job("report")),
                        new HoldfastLockProvider(holdfast, "prod", "jobs").lock(job("cleanup")),
                        new HoldfastLockProvider(holdfast).lock(job("backup")))
                .forEach(lock -> lock.orElseThrow().unlock());
        for (Lock lock : List.<Lock>of(
                registry(true).obtain("order:42"),
                registry(false).obtain("invoice-7"),
                registry(false).obtain("import"),
                registry(false).obtain(UUID.fromString("f81d4fae-7dec-11d0-a765-00a0c91e6bf6")))) {
            assertThat(lock.tryLock()).isTrue();
            lock.unlock();
        }
        assertThat(meters.get("holdfast.lock.held").gauges())
                .extracting(gauge -> gauge.getId().getTag("group"))
                .containsExactlyInAnyOrder("report", "cleanup", "backup", "order", "invoice", "import", "metered");
    }

    private static LockConfiguration job(String name) {
        return new LockConfiguration(Instant.now(), name, Duration.ofMinutes(1), Duration.ZERO);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theInitiatorsCandidatesAreNoWaitersButOtherCallersAre(boolean plain) throws InterruptedException {
        LockRegistryLeaderInitiator leader = new LockRegistryLeaderInitiator(registry(plain));
        LockRegistryLeaderInitiator follower = new LockRegistryLeaderInitiator(registry(plain));
        follower.setHeartBeatMillis(200);
        follower.setBusyWaitMillis(1);
        try {
            leader.start();
            await().until(() -> leader.getContext().isLeader());
            follower.start();
            await().until(() -> {
                assertThat(meters.get("holdfast.lock.waiting").gauge().value()).isZero();
                return meters.get("holdfast.lock.acquire")
                                .tag("outcome", "timeout")
                                .timer()
                                .count()
                        > 1;
            });
            assertThat(millisUntilTimeouts()).isZero();

            assertThat(registry(plain).obtain("leader").tryLock(10, TimeUnit.MILLISECONDS))
                    .isFalse();
            assertThat(millisUntilTimeouts()).isPositive();
        } finally {
            follower.stop();
            leader.stop();
        }
    }

    private double millisUntilTimeouts() {
        return meters.get("holdfast.lock.acquire")
                .tag("outcome", "timeout")
                .timer()
                .totalTime(TimeUnit.MILLISECONDS);
    }
}
