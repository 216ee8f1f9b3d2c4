package dev.holdfast.bench.subject;

import dev.holdfast.Holdfast;
import dev.holdfast.HoldfastQuorum;
import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.id.IdOptions;
import dev.holdfast.counter.id.IdSequence;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.PlainLock;
import dev.holdfast.lock.micrometer.LockMeters;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.micrometer.MeteredTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.rig.LocalRedis;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.redisson.api.RedissonClient;

/**
 * Holdfast with its defaults: leases of 30 s, renewed, with fencing tokens.
 *
 * @param options of the locks
 * @param disconnect closes the client that the application has already, if there is one
 */
record HoldfastLibrary(Holdfast holdfast, LeaseOptions options, Runnable disconnect) implements Library {

    /** Long, because several JVMs start at once and none may fail for that reason. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Durability ONE_REPLICA = Durability.replicas(1, Use.REPLICA_TIMEOUT);
    private static final LeaseOptions DURABLE_LEASE = LeaseOptions.defaults().withDurability(ONE_REPLICA);
    private static final CounterOptions DURABLE_CHANGE =
            CounterOptions.defaults().withDurability(ONE_REPLICA);

    private HoldfastLibrary(Holdfast holdfast) {
        this(holdfast, LeaseOptions.defaults(), () -> {});
    }

    private static Holdfast.Builder builder(String uri) {
        return Holdfast.builder(uri).connectTimeout(PATIENCE);
    }

    static Library overLettuce(String uri) {
        return new HoldfastLibrary(builder(uri).connect());
    }

    static Library overJedis(String uri) {
        return new HoldfastLibrary(Holdfast.over(JedisTransport.connect(uri)));
    }

    static Library overRedisson(String uri) {
        RedissonClient client = RedissonLibrary.client(uri);
        Holdfast holdfast = Holdfast.over(RedissonTransport.of(client));
        return new HoldfastLibrary(holdfast, LeaseOptions.defaults(), client::shutdown);
    }

    /** Keeps a lock for some seconds, in case it is acquired here again. */
    static Library retaining(String uri) {
        LeaseOptions retained = LeaseOptions.defaults().withRetention(Duration.ofSeconds(5));
        return new HoldfastLibrary(builder(uri).connect(), retained, () -> {});
    }

    /** The classic lock, on keys as they are given. */
    static Library plain(String uri) {
        Holdfast holdfast = builder(uri).connect();
        return new SingleUse(Use.LOCK, key -> gate(holdfast.plainLock(key)), holdfast::close);
    }

    private static Gate gate(PlainLock lock) {
        return new Gate() {
            @Override
            public Held acquire() throws InterruptedException {
                return lock.acquire()::close;
            }

            @Override
            public Optional<Held> tryAcquire() {
                return lock.tryAcquire().map(lease -> lease::close);
            }
        };
    }

    /** With meters in an in-memory registry, for the locks and optionally for the transport too. */
    static Library metered(String uri, boolean transportToo) {
        MeterRegistry registry = new SimpleMeterRegistry();
        Holdfast.Builder builder = builder(uri).listener(LockMeters.on(registry));
        if (transportToo) builder.transport(transport -> MeteredTransport.around(transport, registry));
        return new HoldfastLibrary(builder.connect());
    }

    /** On five servers of its own. Leases are short, because new servers vote only after the longest lease has expired. */
    static Library quorum() {
        Duration lease = Duration.ofSeconds(1);
        List<LocalRedis> servers = Stream.generate(LocalRedis::start).limit(5).toList();
        HoldfastQuorum quorum = HoldfastQuorum.builder(
                        servers.stream().map(LocalRedis::uri).toArray(String[]::new))
                .longestLease(lease)
                .connectTimeout(PATIENCE)
                .patience(PATIENCE)
                .connect();
        LeaseOptions options = LeaseOptions.defaults().withDuration(lease);
        return new SingleUse(Use.LOCK, name -> gate(quorum.lock(name, options)), () -> {
            quorum.close();
            servers.forEach(LocalRedis::close);
        });
    }

    /** A client for each gate, over one connection, so that each has its own place in the server's queue. */
    static Library clientEach(String uri) {
        LettuceTransport transport = LettuceTransport.connect(uri);
        RedisLeaseStore store = RedisLeaseStore.over(transport);
        Queue<Locks> clients = new ConcurrentLinkedQueue<>();
        Function<String, Gate> locks = name -> {
            Locks client = Locks.on(store);
            clients.add(client);
            return gate(client.lock(name));
        };
        return new SingleUse(Use.LOCK, locks, () -> {
            clients.forEach(Locks::close);
            transport.close();
        });
    }

    private static Gate gate(DistributedLock lock) {
        return new Gate() {
            @Override
            public Held acquire() throws InterruptedException {
                return lock.acquire()::close;
            }

            @Override
            public Optional<Held> tryAcquire() {
                return lock.tryAcquire().map(lease -> lease::close);
            }

            @Override
            public CompletionStage<?> acquireAsync() {
                return lock.acquireAsync();
            }

            @Override
            public CompletionStage<?> acquireAndReleaseAsync() {
                return lock.acquireAsync().thenCompose(LockLease::releaseAsync);
            }
        };
    }

    @Override
    public Action open(Use use, String name) {
        return switch (use) {
            case LOCK -> gate(holdfast.lock(name, options));
            case SEMAPHORE -> {
                DistributedSemaphore semaphore = holdfast.semaphore(name, Use.PERMITS);
                yield () -> semaphore.acquire().close();
            }
            case LARGE_SEMAPHORE -> {
                DistributedSemaphore semaphore = holdfast.semaphore(name, Use.MANY_PERMITS);
                yield () -> {
                    var permit = semaphore.acquire();
                    Thread.sleep(Use.REQUEST_MILLIS);
                    permit.close();
                };
            }
            case WEIGHTED_SEMAPHORE -> {
                DistributedSemaphore semaphore = holdfast.semaphore(name, Use.MANY_PERMITS);
                yield () -> semaphore.acquire(Use.anyWeight()).close();
            }
            case READ_LOCK -> acquireAndRelease(holdfast.readWriteLock(name).readLock());
            case WRITE_LOCK -> acquireAndRelease(holdfast.readWriteLock(name).writeLock());
            case COUNTER -> holdfast.counter(name)::increment;
            case COUNTER_READ -> {
                holdfast.counter(name).increment();
                yield holdfast.counter(name)::get;
            }
            case BUFFERED_COUNTER -> holdfast.counters().buffered(name)::increment;
            case BOUNDED_COUNTER -> {
                BoundedCounter counter = holdfast.bounded(name, 0, Use.BOUND);
                yield () -> counter.tryAdd(1);
            }
            case RATE_LIMITER -> holdfast.rateLimiter(name, RateLimit.perSecond(Use.RATE_PER_SECOND))::tryAcquire;
            case IDS -> holdfast.ids(name)::next;
            case STRICT_IDS -> IdSequence.on(holdfast.counters(), name, IdOptions.strict())::next;
            case EXACTLY_ONCE_COUNTER ->
                holdfast.counter(name, CounterOptions.defaults().withExactlyOnce(true))::increment;
            case DURABLE_SEMAPHORE -> {
                DistributedSemaphore semaphore =
                        holdfast.semaphore(name, Use.MANY_PERMITS).withOptions(DURABLE_LEASE);
                yield () -> {
                    var permits = semaphore.acquire(Use.anyWeight());
                    Thread.sleep(Use.DURABLE_HOLD_MILLIS);
                    permits.close();
                };
            }
            case DURABLE_LOCK -> acquireAndRelease(holdfast.lock(name, DURABLE_LEASE));
            case DURABLE_READ_LOCK ->
                acquireAndRelease(holdfast.readWriteLock(name).readLock().withOptions(DURABLE_LEASE));
            case DURABLE_COUNTER -> holdfast.counter(name, DURABLE_CHANGE)::increment;
            case DURABLE_COUNTER_MIX -> {
                AtomicCounter counter = holdfast.counter(name, DURABLE_CHANGE);
                yield Use.anyOf(
                        counter::increment,
                        () -> counter.compareAndSet(-1, 0),
                        () -> counter.expireAfter(Duration.ofHours(1)));
            }
            case DURABLE_RESERVATION -> {
                BoundedCounter stock = holdfast.counters().bounded(name, -Use.BOUND, 0, DURABLE_CHANGE);
                yield () -> stock.reserve(1, Duration.ofMillis(LEASE_MILLIS))
                        .orElseThrow()
                        .commit();
            }
        };
    }

    private static Action acquireAndRelease(DistributedLock lock) {
        return () -> lock.acquire().close();
    }

    @Override
    public Supplier<CompletionStage<Long>> asyncCounter(String name) {
        return holdfast.counter(name)::incrementAsync;
    }

    @Override
    public List<Supplier<CompletionStage<?>>> asyncCounterCalls(String name) {
        AtomicCounter counter = holdfast.counter(name);
        return List.of(
                counter::incrementAsync,
                () -> counter.setAsync(1),
                () -> counter.compareAndSetAsync(1, 2),
                () -> counter.expireAfterAsync(Duration.ofHours(1)),
                counter::getAsync);
    }

    @Override
    public Supplier<CompletionStage<?>> asyncLimiter(String name) {
        return holdfast.rateLimiter(name, RateLimit.perSecond(Use.RATE_PER_SECOND))::tryAcquireAsync;
    }

    @Override
    public void close() {
        holdfast.close();
        disconnect.run();
    }
}
