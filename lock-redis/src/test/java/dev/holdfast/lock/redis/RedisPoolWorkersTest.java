package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.meeting.DistributedLatch;
import dev.holdfast.lock.meeting.Meetings;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.testing.PoolWorker;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.SharedRedis;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Blocking calls on workers of the common fork/join pool. While the JDK's own futures block there, they run tasks of
 * others.
 */
@Timeout(120)
@Tag("long")
class RedisPoolWorkersTest {

    private static final int ROUNDS = 60;

    private final SharedRedis redis = SharedRedis.chosen();
    private final RedisTransport transport = ClientLibrary.chosen().connect(redis.uri());
    private final Locks locks = Locks.on(RedisLeaseStore.over(transport));

    /** Whether this thread is inside a critical section. */
    private final ThreadLocal<Boolean> inside = ThreadLocal.withInitial(() -> false);

    @BeforeEach
    void needsTheCommonPool() {
        PoolWorker.assumeCommonPool();
    }

    @AfterEach
    void close() {
        locks.close();
        transport.close();
    }

    @Test
    void twoHandlersOfOneEventShareALock() throws Exception {
        DistributedLock lock = locks.lock("a");
        handleEvents(() -> {
            Lease lease = lock.acquire();
            visit();
            return lease.release();
        });
    }

    @Test
    void twoHandlersOfOneEventShareAPermit() throws Exception {
        DistributedSemaphore semaphore = locks.semaphore("a", 1);
        handleEvents(() -> {
            Lease lease = semaphore.acquire();
            visit();
            return lease.release();
        });
    }

    /** A second task on the same thread would enter, because the thread already has the lock. */
    @Test
    void twoHandlersOfOneEventShareAJavaLock() throws Exception {
        Lock lock = locks.lock("a").asJavaLock();
        handleEvents(() -> {
            lock.lock();
            try {
                visit();
            } finally {
                lock.unlock();
            }
            return null;
        });
    }

    private void handleEvents(Callable<?> handler) throws Exception {
        Runnable job = () -> {
            try {
                handler.call();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        };
        for (int round = 0; round < ROUNDS; round++) {
            CompletableFuture<Void> event = new CompletableFuture<>();
            CompletableFuture<Void> both = CompletableFuture.allOf(event.thenRunAsync(job), event.thenRunAsync(job));
            CompletableFuture.runAsync(() -> event.complete(null));
            both.get(30, TimeUnit.SECONDS);
        }
    }

    /** A critical section that makes another, unrelated blocking call. */
    private void visit() {
        assertThat(inside.get()).as("another task runs inside this one").isFalse();
        inside.set(true);
        locks.semaphore("other", 5).availablePermits();
        inside.set(false);
    }

    @Test
    void aBlockingCallRunsNoQueuedTasksOfOthers() throws Exception {
        DistributedReadWriteLock both = locks.readWriteLock("both");
        DistributedSemaphore semaphore = locks.semaphore("s", 5);
        LockLease lease = locks.lock("held").acquire();
        LockLease other = locks.lock("other").acquire();
        LockLease write = both.writeLock().acquire();
        RedisGuard guard = RedisGuard.over(transport);
        Map<String, Callable<?>> calls = new LinkedHashMap<>();
        try (RedisMeetingStore store = RedisMeetingStore.over(transport);
                Meetings meetings = Meetings.on(store)) {
            DistributedLatch latch = meetings.latch("latch", 1);
            calls.put("acquire", locks.lock("a")::acquire);
            calls.put("acquireUninterruptibly", locks.lock("b")::acquireUninterruptibly);
            calls.put("tryAcquire", locks.lock("c")::tryAcquire);
            calls.put("tryAcquire for a time", () -> locks.lock("d").tryAcquire(Duration.ofSeconds(9)));
            calls.put("all", locks.all("e", "f")::acquire);
            calls.put("renew", () -> {
                lease.renew();
                return null;
            });
            calls.put("release", lease::release);
            calls.put("downgrade", () -> both.downgrade(write));
            calls.put("permits", semaphore::availablePermits);
            calls.put("holders", () -> locks.inspector().holders(Kind.LOCK, "other"));
            calls.put("names", () -> locks.inspector().names(Kind.LOCK, "").toList());
            calls.put("guard", () -> guard.run(other, List.of()));
            calls.put("count", latch::count);
            calls.put("countDown", () -> latch.countDown("me"));
            calls.put("await", () -> latch.await(Duration.ofSeconds(9)));
            calls.put("barrier", () -> meetings.barrier("barrier", 1).await("me"));
            calls.put("close", () -> {
                locks.close();
                return null;
            });
            for (Map.Entry<String, Callable<?>> call : calls.entrySet())
                assertThat(PoolWorker.strangersDuring(call.getValue()))
                        .as(call.getKey())
                        .isZero();
        }
    }
}
