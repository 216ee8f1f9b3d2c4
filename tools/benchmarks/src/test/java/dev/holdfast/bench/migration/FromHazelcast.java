package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPSubsystem;
import com.hazelcast.cp.IAtomicLong;
import com.hazelcast.cp.ICountDownLatch;
import com.hazelcast.cp.ISemaphore;
import com.hazelcast.cp.lock.FencedLock;
import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.meeting.DistributedLatch;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Each call of Hazelcast's CP subsystem beside its counterpart: the rows of {@code docs/reference/migration.md}, in its order. */
final class FromHazelcast extends Application {

    private final HazelcastInstance hazelcast;
    private final CPSubsystem cp;

    FromHazelcast(String uri) {
        super(uri);
        // A member of its own, which talks to nobody.
        Config config = new Config()
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.logging.type", "none");
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        hazelcast = Hazelcast.newHazelcastInstance(config);
        cp = hazelcast.getCPSubsystem();
    }

    void a1Lock() throws InterruptedException {
        FencedLock theirs = cp.getLock("stock");
        DistributedLock ours = holdfast.lock("stock");
        // from
        long fence = theirs.lockAndGetFence();
        // to
        LockLease lease = ours.acquire();
        // from
        write(fence);
        // to
        write(lease.fencingToken());
        // end
        assertIncreases("token", lease.fencingToken());
        assertHeld(STOCK);
        ours = holdfast.lock("stock");
        // from
        theirs.unlock();
        // to
        lease.release();
        // end
        assertFree(STOCK);
        // from
        if (theirs.tryLock(3, TimeUnit.SECONDS)) theirs.unlock();
        // to
        ours.tryAcquire(Duration.ofSeconds(3)).ifPresent(LockLease::close);
        // end
        assertFree(STOCK);
    }

    void a2Others() throws InterruptedException {
        ISemaphore permits = cp.getSemaphore("gateway");
        DistributedSemaphore gateway;
        PermitLease lease;
        IAtomicLong views = cp.getAtomicLong("views");
        AtomicCounter counter;
        ICountDownLatch latch = cp.getCountDownLatch("ready");
        DistributedLatch ready;
        Attempt allPermits = client -> client.semaphore("gateway", 8).tryAcquire(8);
        // from
        permits.init(8);
        // to
        gateway = holdfast.semaphore("gateway", 8);
        // from
        permits.acquire();
        // to
        lease = gateway.acquire();
        // end
        assertHeld(allPermits);
        // from
        permits.release();
        // to
        lease.release();
        // end
        assertFree(allPermits);
        counter = holdfast.counter("views");
        // from
        views.incrementAndGet();
        // to
        counter.increment();
        // end
        assertInEachRound(other.counter("views").get(), 1, 2, 3);
        // from
        latch.trySetCount(1);
        // to
        ready = holdfast.latch("ready", 1);
        // end
        assertInEachRound(ready.count(), 1, 0, 0);
        // from
        latch.countDown();
        // to
        ready.countDown("worker-1");
        // end
        assertThat(other.latch("ready", 1).count()).isZero();
        if (!latch.await(1, TimeUnit.SECONDS)) throw new AssertionError();
    }

    private void write(long token) {
        if (token <= 0) throw new AssertionError();
    }

    @Override
    void closeOldLibrary() {
        hazelcast.shutdown();
    }
}
