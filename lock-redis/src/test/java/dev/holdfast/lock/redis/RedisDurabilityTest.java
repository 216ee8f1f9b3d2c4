package dev.holdfast.lock.redis;

import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.lock.Durability;
import dev.holdfast.lock.DurabilityException;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Durable grants on a single server without replicas. */
@Timeout(120)
@Tag("long")
class RedisDurabilityTest {

    private static final LeaseOptions LEASE = LeaseOptions.defaults();

    private final RedisServer server = RedisServer.shared();
    private final RedisTransport transport =
            ClientLibrary.chosen().shared(server.uri()).transport();
    private final Locks locks = Locks.on(RedisLeaseStore.owning(transport));

    @AfterEach
    void close() {
        locks.close();
        transport.close();
    }

    private static LeaseOptions replicated(int replicas, Duration timeout) {
        return LEASE.withDurability(Durability.replicas(replicas, timeout));
    }

    @Test
    @DisplayName("a grant that no replica confirms is not held, and the lock is free again")
    void aGrantThatNoReplicaConfirmsIsNotHeld() {
        CompletionStage<LockLease> waiter =
                locks.lock("job", replicated(1, Duration.ofMillis(50))).acquireAsync();
        assertThatThrownBy(() -> join(waiter))
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(DurabilityException.class, failure -> {
                    assertThat(failure.replicas()).isZero();
                    assertThat(failure).hasMessageContaining("0 replicas").hasMessageContaining("not 1 replica");
                });
        assertThat(join(locks.lock("job", LEASE).tryAcquireAsync())).isPresent();
        join(locks.lock("job", LEASE).tryAcquireAsync());
        assertThatThrownBy(() -> join(locks.semaphore("job", 3)
                        .withOptions(replicated(1, Duration.ofMillis(50)))
                        .acquireAsync(2)))
                .hasCauseInstanceOf(DurabilityException.class);
        assertThat(join(locks.semaphore("job", 3).tryAcquireAsync(3))).isPresent();
    }

    @Test
    @DisplayName("waiting for replicas delays no other command, and can be cancelled")
    void waitingForReplicasDelaysNoOtherCommand() {
        CompletableFuture<LockLease> waiting = locks.lock("job", replicated(1, Duration.ofSeconds(20)))
                .acquireAsync()
                .toCompletableFuture();
        Awaitility.await("it waits for copies")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> server.command("CLIENT", "LIST").contains("cmd=wait"));
        for (int i = 0; i < 20; i++)
            join(join(locks.lock("other", LEASE).acquireAsync()).releaseAsync());
        assertThat(waiting).isNotDone();
        assertThat(server.command("EXISTS", "holdfast:{job}:lock")).isEqualTo("1");
        waiting.cancel(false);
        Awaitility.await("it is given back")
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> server.command("EXISTS", "holdfast:{job}:lock").equals("0"));
    }

    @Test
    void waitingForDisksIsRefusedAtOnceByOldServers() {
        assumeFalse(transport.server().isAtLeast(7, 2));
        LeaseOptions onDisk = LEASE.withDurability(Durability.onDisk(0, Duration.ofSeconds(1)));
        assertThatThrownBy(() -> locks.lock("job", onDisk))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("7.2")
                .hasMessageContaining(transport.server().version());
    }

    @Test
    void aGrantWaitsForDisksIfTheServerSupportsIt() {
        assumeTrue(transport.server().isAtLeast(7, 2));
        LeaseOptions onDisk = LEASE.withDurability(Durability.onDisk(0, Duration.ofSeconds(20)));
        try (RedisServer durable = RedisServer.start("--appendonly", "yes");
                RedisTransport there = ClientLibrary.chosen().connect(durable.uri());
                Locks client = Locks.on(RedisLeaseStore.over(there))) {
            assertThat(join(client.lock("job", onDisk).acquireAsync()).isHeld()).isTrue();
        }
        assertThatThrownBy(() -> join(locks.lock("job", onDisk).acquireAsync()))
                .as("this one has no file to write")
                .hasMessageContaining("WAITAOF");
        assertThat(join(locks.lock("job", LEASE).tryAcquireAsync())).isPresent();
    }
}
