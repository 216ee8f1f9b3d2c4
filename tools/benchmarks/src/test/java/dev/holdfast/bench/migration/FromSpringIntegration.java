package dev.holdfast.bench.migration;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LeaseOptions.Renewal;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.election.LeaderElection;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Each call of Spring Integration beside its counterpart: the rows of {@code docs/reference/migration.md}, in its order. */
@SuppressWarnings("try") // some leases are only held
final class FromSpringIntegration extends Application {

    private final LettuceConnectionFactory connections;
    private final RedisLockRegistry registry;
    private final Executor executor = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
    });

    private volatile Runnable work = () -> {};

    FromSpringIntegration(String uri) {
        super(uri);
        connections =
                new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(RedisURI.create(uri)));
        connections.afterPropertiesSet();
        connections.start();
        registry = new RedisLockRegistry(connections, "app");
    }

    private void work() {
        work.run();
    }

    void a1Lock() throws InterruptedException {
        // from
        Lock lock = registry.obtain("stock");
        // to
        Lock same = holdfast.lock("stock").asJavaLock();
        // end
        same.lock();
        assertHeld(STOCK);
        if (round != Round.RESTARTS) same.unlock();
        // The first call is that of Spring Integration.
        work = () -> work = () -> assertHeld(STOCK);
        // from
        registry.executeLocked("stock", () -> work());
        // to
        try (LockLease lease = holdfast.lock("stock").acquire()) {
            work();
        }
        // end
        assertFree(STOCK);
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
        assertHeld(STOCK);
        lease.close();
        registry.obtain("stock").unlock();
    }

    void b1Leader() {
        AtomicInteger leaders = new AtomicInteger();
        // The task has to last: when it returns, the leadership is released.
        work = () -> {
            leaders.incrementAndGet();
            while (!Thread.currentThread().isInterrupted()) LockSupport.park();
            leaders.decrementAndGet();
        };
        Attempt leader = client -> client.lock("leader").tryAcquire();
        LeaderElection election = LeaderElection.on(holdfast.lock("leader"));
        LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry);
        // from
        initiator.start();
        // to
        election.runWhileLeader(executor, leadership -> work());
        // end
        awaitThat(() -> leaders.get() == 1);
        assertHeld(leader);
        // from
        initiator.stop();
        // to
        election.close();
        // end
        awaitThat(() -> leaders.get() == 0);
        assertFree(leader);
    }

    @Override
    void closeOldLibrary() {
        registry.destroy();
        connections.destroy();
    }
}
