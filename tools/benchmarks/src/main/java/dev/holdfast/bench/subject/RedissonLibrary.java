package dev.holdfast.bench.subject;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.redisson.Redisson;
import org.redisson.api.RAtomicLong;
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
            case COUNTER -> client.getAtomicLong(name)::incrementAndGet;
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
            default -> Library.super.open(use, name);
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
