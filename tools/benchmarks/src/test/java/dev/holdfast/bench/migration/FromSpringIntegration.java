package dev.holdfast.bench.migration;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LeaseOptions.Renewal;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.election.LeaderElection;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.Lock;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Each call of Spring Integration beside its counterpart: the rows of {@code docs/migration.md}, in its order. */
@SuppressWarnings("try") // some leases are only held
final class FromSpringIntegration implements AutoCloseable {

    private final LettuceConnectionFactory connections;
    private final Holdfast holdfast;
    private final RedisLockRegistry registry;
    private final Executor executor = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    });

    FromSpringIntegration(String uri) {
        connections =
                new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(RedisURI.create(uri)));
        connections.afterPropertiesSet();
        connections.start();
        registry = new RedisLockRegistry(connections, "app");
        holdfast = Holdfast.connect(uri);
    }

    private static void work() {}

    void a1Lock() throws InterruptedException {
        // from
        Lock lock = registry.obtain("stock");
        // to
        Lock same = holdfast.lock("stock").asJavaLock();
        // from
        registry.executeLocked("stock", () -> work());
        // to
        try (LockLease lease = holdfast.lock("stock").acquire()) {
            work();
        }
    }

    void a2Ttl() throws InterruptedException {
        LeaseOptions options = LeaseOptions.defaults().withRenewal(Renewal.MANUAL);
        LockLease lease;
        // from
        registry.obtain("stock").lock(Duration.ofSeconds(10));
        // to
        lease = holdfast.lock("stock", options.withDuration(Duration.ofSeconds(10)))
                .acquire();
        // from
        registry.renewLock("stock");
        // to
        lease.renew();
        // from
        registry.expireUnusedOlderThan(60_000);
        // to
        // end
        lease.close();
        registry.obtain("stock").unlock();
    }

    void b1Leader() {
        LeaderElection election = LeaderElection.on(holdfast.lock("leader"));
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry);
        // from
        initiator.start();
        // to
        election.runWhileLeader(executor, leadership -> work());
        // from
        initiator.stop();
        // to
        election.close();
    }

    @Override
    public void close() {
        holdfast.close();
        registry.destroy();
        connections.destroy();
    }
}
