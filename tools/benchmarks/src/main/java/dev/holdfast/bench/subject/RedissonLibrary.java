package dev.holdfast.bench.subject;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.redisson.Redisson;
import org.redisson.api.BatchOptions;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RAtomicLongAsync;
import org.redisson.api.RBatch;
import org.redisson.api.RIdGenerator;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Redisson with its defaults: leases of 30 s that its watchdog renews.
 *
 * @param fair whether its locks are FIFO
 */
record RedissonLibrary(RedissonClient client, boolean fair) implements Library {

    /** Asynchronous calls need the id of a thread. These are larger than those of real threads. */
    private static final AtomicLong OWNERS = new AtomicLong(1L << 32);

    static RedissonClient client(String uri) {
        Config config = new Config();
        config.useSingleServer().setAddress(uri);
        return Redisson.create(config);
    }

    private static Gate gate(RLock lock) {
        return new Gate.OfJava(lock) {
            @Override
            public CompletionStage<?> acquireAsync() {
                return lock.lockAsync(OWNERS.incrementAndGet());
            }

            @Override
            public CompletionStage<?> acquireAndReleaseAsync() {
                long owner = OWNERS.incrementAndGet();
                return lock.lockAsync(owner).thenCompose(held -> lock.unlockAsync(owner));
            }
        };
    }

    @Override
    public Action open(Use use, String name) {
        return switch (use) {
            case LOCK -> gate(fair ? client.getFairLock(name) : client.getLock(name));
            case SEMAPHORE -> {
                RPermitExpirableSemaphore semaphore = client.getPermitExpirableSemaphore(name);
                semaphore.trySetPermits(Use.PERMITS);
                yield () -> semaphore.release(semaphore.acquire(LEASE_MILLIS, TimeUnit.MILLISECONDS));
            }
            case LARGE_SEMAPHORE -> {
                RPermitExpirableSemaphore semaphore = client.getPermitExpirableSemaphore(name);
                semaphore.trySetPermits(Use.MANY_PERMITS);
                yield () -> {
                    String permit = semaphore.acquire(LEASE_MILLIS, TimeUnit.MILLISECONDS);
                    Thread.sleep(Use.REQUEST_MILLIS);
                    semaphore.release(permit);
                };
            }
            case WEIGHTED_SEMAPHORE -> {
                RPermitExpirableSemaphore semaphore = client.getPermitExpirableSemaphore(name);
                semaphore.trySetPermits(Use.MANY_PERMITS);
                yield () -> semaphore.release(semaphore.acquire(Use.anyWeight(), LEASE_MILLIS, TimeUnit.MILLISECONDS));
            }
            case READ_LOCK -> lockAndUnlock(client.getReadWriteLock(name).readLock());
            case WRITE_LOCK -> lockAndUnlock(client.getReadWriteLock(name).writeLock());
            case COUNTER, STRICT_IDS, EXACTLY_ONCE_COUNTER -> client.getAtomicLong(name)::incrementAndGet;
            case COUNTER_READ -> {
                client.getAtomicLong(name).incrementAndGet();
                yield client.getAtomicLong(name)::get;
            }
            case RATE_LIMITER -> limiter(name)::tryAcquire;
            case IDS -> {
                RIdGenerator generator = client.getIdGenerator(name);
                generator.tryInit(1, 5_000);
                yield generator::nextId;
            }
            case DURABLE_SEMAPHORE -> {
                RPermitExpirableSemaphore semaphore = client.getPermitExpirableSemaphore(name);
                semaphore.trySetPermits(Use.MANY_PERMITS);
                Action replicate = durableIncrement(name + ":marker");
                yield () -> {
                    List<String> permits = semaphore.acquire(Use.anyWeight(), LEASE_MILLIS, TimeUnit.MILLISECONDS);
                    replicate.run();
                    Thread.sleep(Use.DURABLE_HOLD_MILLIS);
                    semaphore.release(permits);
                };
            }
            case DURABLE_LOCK -> durably(client.getLock(name), name);
            case DURABLE_READ_LOCK -> durably(client.getReadWriteLock(name).readLock(), name);
            case DURABLE_COUNTER -> durableIncrement(name);
            case DURABLE_COUNTER_MIX ->
                Use.anyOf(
                        durableIncrement(name),
                        durableChange(name, counter -> counter.compareAndSetAsync(-1, 0)),
                        durableChange(name, counter -> counter.expireAsync(Duration.ofHours(1))));
            // Redisson has no reservations. Two changes are the least that they take.
            case DURABLE_RESERVATION -> {
                Action change = durableIncrement(name);
                yield () -> {
                    change.run();
                    change.run();
                };
            }
            default -> Library.super.open(use, name);
        };
    }

    /** A client for a single server sends no {@code WAIT} by itself, so a batch follows the acquisition. */
    private Action durably(Lock lock, String name) {
        Action replicate = durableIncrement(name + ":marker");
        return () -> {
            lock.lock();
            try {
                replicate.run();
            } finally {
                lock.unlock();
            }
        };
    }

    private Action durableIncrement(String name) {
        return durableChange(name, RAtomicLongAsync::incrementAndGetAsync);
    }

    /** A batch of one change and a {@code WAIT}. */
    private Action durableChange(String name, Function<RAtomicLongAsync, CompletionStage<?>> change) {
        return () -> {
            RBatch batch = client.createBatch(BatchOptions.defaults().sync(1, Use.REPLICA_TIMEOUT));
            var _ = change.apply(batch.getAtomicLong(name));
            if (batch.execute().getSyncedSlaves() < 1) throw new IllegalStateException("no replica has the change");
        };
    }

    private RRateLimiter limiter(String name) {
        RRateLimiter limiter = client.getRateLimiter(name);
        limiter.trySetRate(RateType.OVERALL, Use.RATE_PER_SECOND, Duration.ofSeconds(1));
        return limiter;
    }

    private static Action lockAndUnlock(Lock lock) {
        return () -> {
            lock.lock();
            lock.unlock();
        };
    }

    @Override
    public Supplier<CompletionStage<Long>> asyncCounter(String name) {
        return client.getAtomicLong(name)::incrementAndGetAsync;
    }

    @Override
    public List<Supplier<CompletionStage<?>>> asyncCounterCalls(String name) {
        RAtomicLong counter = client.getAtomicLong(name);
        return List.of(
                counter::incrementAndGetAsync,
                () -> counter.setAsync(1),
                () -> counter.compareAndSetAsync(1, 2),
                () -> counter.expireAsync(Duration.ofHours(1)),
                counter::getAsync);
    }

    @Override
    public Supplier<CompletionStage<?>> asyncLimiter(String name) {
        return limiter(name)::tryAcquireAsync;
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
