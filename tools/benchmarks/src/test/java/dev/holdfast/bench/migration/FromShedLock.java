package dev.holdfast.bench.migration;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LeaseOptions.Renewal;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.schedule.RunOnce;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Each call of ShedLock beside its counterpart: the rows of {@code docs/migration.md}, in its order. */
final class FromShedLock implements AutoCloseable {

    private final LettuceConnectionFactory connections;
    private final Holdfast holdfast;
    private final LockProvider provider;
    private final Runnable job = () -> {};
    private final Duration atMost = Duration.ofMinutes(10);
    private final Duration atLeast = Duration.ofMillis(5);

    FromShedLock(String uri) {
        connections =
                new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(RedisURI.create(uri)));
        connections.afterPropertiesSet();
        connections.start();
        provider = new RedisLockProvider.Builder(connections).safeUpdate(true).build();
        holdfast = Holdfast.connect(uri);
    }

    void a1Job() {
        LockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
        LockConfiguration settings = new LockConfiguration(Instant.now(), "report", atMost, atLeast);
        RunOnce.Builder report = RunOnce.builder(holdfast.lock("job:report"));
        // from
        executor.executeWithLock(job, settings);
        // to
        report.minimumHold(atLeast).build().asRunnable(job).run();
    }

    void a2Lock() {
        LockConfiguration settings = new LockConfiguration(Instant.now(), "import", atMost, atLeast);
        LeaseOptions options = LeaseOptions.defaults()
                .withDuration(atMost)
                .withRenewal(Renewal.MANUAL)
                .withMinimumHold(atLeast);
        SimpleLock lock;
        LockLease lease;
        // from
        lock = provider.lock(settings).orElseThrow();
        // to
        lease = holdfast.lock("job:import", options).tryAcquire().orElseThrow();
        // from
        lock = lock.extend(atMost, atLeast).orElseThrow();
        // to
        lease.renew();
        // from
        lock.unlock();
        // to
        lease.release();
    }

    @Override
    public void close() {
        holdfast.close();
        connections.destroy();
    }
}
