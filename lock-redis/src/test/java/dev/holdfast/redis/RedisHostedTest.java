package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Durability;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.HostedRedis;
import dev.holdfast.redis.testing.HostedRedis.Service;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The shortest proof that locks work on hosted services. All contracts run there with the profile {@code topologies}. */
@Timeout(90)
@Tag("long")
class RedisHostedTest {

    private static final LeaseOptions LONG = LeaseOptions.defaults().withDuration(Duration.ofMinutes(10));

    @ParameterizedTest
    @EnumSource
    void aWaiterHearsOfAFreeLock(Service service) throws Exception {
        List<LockListener.Arrival> arrivals = new CopyOnWriteArrayList<>();
        LockListener listener = new LockListener() {
            @Override
            public void acquired(Subject subject, Lease lease, Duration waited, Arrival arrival) {
                arrivals.add(arrival);
            }
        };
        try (HostedRedis redis = HostedRedis.start(service);
                RedisTransport here = ClientLibrary.chosen().connect(redis.uri());
                RedisTransport there = ClientLibrary.chosen().connect(redis.uri());
                Locks one = Locks.on(RedisLeaseStore.over(here));
                Locks two = Locks.builder(RedisLeaseStore.over(there))
                        .listener(listener)
                        .build()) {
            long last = 0;
            for (int i = 0; i < 5; i++) {
                LockLease held = one.lock("job", LONG).acquire();
                CompletableFuture<LockLease> waiting =
                        two.lock("job", LONG).acquireAsync().toCompletableFuture();
                // Past the waiter's first poll, which could find the lock free before the notification arrives.
                TimeUnit.MILLISECONDS.sleep(200);
                assertThat(waiting).isNotDone();
                held.close();
                LockLease next = waiting.get(20, TimeUnit.SECONDS);
                assertThat(next.fencingToken())
                        .isGreaterThan(held.fencingToken())
                        .isGreaterThan(last);
                last = next.fencingToken();
                next.close();
            }
            assertThat(arrivals).as("by a message, and not by asking").contains(LockListener.Arrival.MESSAGE);
        }
    }

    @Test
    @DisplayName("a grant can wait for a replica where the server refuses CLIENT ID")
    void aGrantWaitsForAReplicaWithoutClientId() throws Exception {
        try (HostedRedis redis = HostedRedis.start(Service.MEMORYSTORE);
                RedisServer replica = RedisServer.start(
                        "--replicaof", "127.0.0.1", redis.uri().replaceFirst(".*:", ""));
                RedisTransport transport = ClientLibrary.chosen().connect(redis.uri());
                Locks locks = Locks.on(RedisLeaseStore.over(transport))) {
            Awaitility.await()
                    .atMost(30, TimeUnit.SECONDS)
                    .until(() -> replica.command("INFO", "replication").contains("master_link_status:up"));
            Durability one = Durability.replicas(1, Duration.ofSeconds(10));
            try (LockLease lease = locks.lock("job", LONG.withDurability(one)).acquire()) {
                assertThat(lease.isHeld()).isTrue();
            }
        }
    }
}
