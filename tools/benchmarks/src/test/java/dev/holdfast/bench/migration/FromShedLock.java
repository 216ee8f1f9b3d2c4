package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LeaseOptions.Renewal;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Subject;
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

/** Each call of ShedLock beside its counterpart: the rows of {@code docs/reference/migration.md}, in its order. */
final class FromShedLock extends Application {

    private final LettuceConnectionFactory connections;
    private final LockProvider provider;
    private int runs;
    private final Runnable job = () -> runs++;
    private final Duration atMost = Duration.ofMinutes(10);
    private final Duration atLeast = Duration.ofMinutes(5);

    FromShedLock(String uri) {
        super(uri);
        connections =
                new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(RedisURI.create(uri)));
        connections.afterPropertiesSet();
        connections.start();
        provider = new RedisLockProvider.Builder(connections).safeUpdate(true).build();
    }

    void a1Job() {
        LockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
        LockConfiguration settings = new LockConfiguration(Instant.now(), "report", atMost, atLeast);
        RunOnce.Builder report = RunOnce.builder(holdfast.lock("job:report"));
        // from
        executor.executeWithLock(job, settings);
        // to
        report.minimumHold(atLeast).build().asRunnable(job).run();
        // end
        assertThat(runs).as("once by each library, in all rounds together").isEqualTo(2);
    }

    void a2Lock() {
        LockConfiguration settings = new LockConfiguration(Instant.now(), "import-" + round, atMost, atLeast);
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
        // end
        assertThat(other.lock("job:import").tryAcquire()).isEmpty();
        // from
        lock.unlock();
        // to
        lease.release();
        // end
        assertKept(client -> client.lock("job:import").tryAcquire());
        holdfast.inspector().forceRelease(Subject.lock("job:import"), "the next round");
    }

    @Override
    void closeOldLibrary() {
        connections.destroy();
    }
}
