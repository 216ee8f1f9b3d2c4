package dev.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.engine.Servers;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Clients with a grace period that outlasts the test, unless the test moves their clock past it. */
@Timeout(120)
abstract class GraceFixture {

    static final Duration PERIOD = Duration.ofMinutes(1);
    static final LeaseOptions LONG = LeaseOptions.defaults().withDuration(Duration.ofHours(1));

    /** What {@link LockListener#gracePeriodEnded} has reported: reclaimed, lost, replaced. */
    final List<List<Integer>> reports = new CopyOnWriteArrayList<>();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final AtomicLong skipped = new AtomicLong();
    private volatile Long stoppedAt;
    private volatile long wallAtStop;

    private final TimeSource clock = new TimeSource() {
        @Override
        public long nanos() {
            Long stopped = stoppedAt;
            return (stopped == null ? TimeSource.system().nanos() : stopped) + skipped.get();
        }

        @Override
        public long wallMillis() {
            // A wall clock that gains on the monotonic one would look like a suspension.
            return stoppedAt == null ? TimeSource.system().wallMillis() : wallAtStop;
        }

        @Override
        public Subscription schedule(long delayNanos, Runnable task) {
            return TimeSource.system()
                    .schedule(Math.min(delayNanos, Duration.ofMillis(100).toNanos()), task);
        }
    };

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) opened.pop().close();
    }

    <T extends AutoCloseable> T opened(T resource) {
        opened.push(resource);
        return resource;
    }

    Locks.Builder builder(RedisTransport transport) {
        return withoutSetting(transport).gracePeriod(PERIOD);
    }

    Locks.Builder withoutSetting(RedisTransport transport) {
        return Locks.builder(opened(RedisLeaseStore.owning(transport)))
                .time(clock)
                .listener(new LockListener() {
                    @Override
                    public void gracePeriodEnded(int reclaimed, int lost, int replaced) {
                        reports.add(List.of(reclaimed, lost, replaced));
                    }
                });
    }

    /** A client that has waited out the start of its servers. */
    Locks client(RedisTransport transport) {
        return ready(builder(transport));
    }

    Locks ready(Locks.Builder builder) {
        Locks locks = opened(builder.build());
        until(() -> Servers.areSurveyed(locks));
        endWait();
        return locks;
    }

    void endWait() {
        skip(PERIOD);
    }

    /** From now on the clients' time passes only by {@link #skip}. */
    void stopClock() {
        wallAtStop = TimeSource.system().wallMillis();
        stoppedAt = TimeSource.system().nanos();
    }

    /** As {@link #until}, while a stopped clock moves by a millisecond at each look: less than the default period in all. */
    void tickUntil(Callable<Boolean> condition) {
        until(() -> {
            skip(Duration.ofMillis(1));
            return condition.call();
        });
    }

    static LossCause lossOf(Lease lease) throws Exception {
        return lease.whenLost().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    long now() {
        return clock.nanos();
    }

    void skip(Duration time) {
        skipped.addAndGet(time.toNanos());
    }

    /** Waits until a call fails because of the grace period. No call may succeed or return empty until then. */
    static void assertWaits(Locks locks, String name) {
        until(() -> {
            Throwable failure = catchThrowable(() -> locks.lock(name, LONG).tryAcquire(Duration.ofMillis(20)));
            assertThat(failure).isInstanceOf(HoldfastException.class);
            return failure instanceof BackendUnavailableException
                    && failure.getMessage().contains("grace period");
        });
    }

    static boolean isTaken(RedisServer server, String name) {
        return server.command("EXISTS", Keys.of(name, "lock")).equals("1");
    }

    static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(45))
                .until(condition);
    }
}
