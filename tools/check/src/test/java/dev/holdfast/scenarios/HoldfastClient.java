package dev.holdfast.scenarios;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.Durability;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.scenarios.Application.Call;
import dev.holdfast.scenarios.Application.Operation;
import dev.holdfast.scenarios.Scenario.Primitive;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Holdfast over one of its connections. */
final class HoldfastClient implements Client {

    /** The value that the manual recommends. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

    private final Holdfast holdfast;
    private final Runnable closeLibrary;
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();

    private HoldfastClient(Call first, Holdfast.Builder builder, Runnable closeLibrary) {
        if (first.primitive().isExactlyOnce()) builder.patience(Duration.ofSeconds(60));
        if (first.primitive().hasGracePeriod()) builder.gracePeriod(GRACE_PERIOD);
        if (first.primitive() == Primitive.UNPROTECTED_LOCK) builder.gracePeriod(Duration.ZERO);
        holdfast = builder.connect();
        this.closeLibrary = closeLibrary;
    }

    static HoldfastClient connect(Call call, String uri) {
        return switch (call.connection()) {
            case BUILT_IN -> new HoldfastClient(call, Holdfast.builder(uri), () -> {});
            case JEDIS -> new HoldfastClient(call, Holdfast.builder(JedisTransport.connect(uri)), () -> {});
            case OWN_LETTUCE -> {
                if (PeerClient.isCluster(uri)) {
                    RedisClusterClient lettuce = RedisClusterClient.create(
                            PeerClient.nodes(uri).stream().map(RedisURI::create).toList());
                    yield new HoldfastClient(call, Holdfast.builder(LettuceTransport.of(lettuce)), lettuce::shutdown);
                }
                RedisClient lettuce = RedisClient.create(uri);
                yield new HoldfastClient(call, Holdfast.builder(LettuceTransport.of(lettuce)), lettuce::shutdown);
            }
            case REDISSON -> {
                Config config = PeerClient.config(uri);
                // Holdfast does not use this pool, whose 24 idle connections would only load the proxy.
                if (config.isSingleConfig()) config.useSingleServer().setConnectionMinimumIdleSize(1);
                RedissonClient redisson = Redisson.create(config);
                yield new HoldfastClient(call, Holdfast.builder(RedissonTransport.of(redisson)), redisson::shutdown);
            }
            case PEER -> throw new IllegalArgumentException("not a connection of Holdfast");
        };
    }

    @Override
    public long execute(Call call) throws InterruptedException {
        return switch (call.operation()) {
            case CONNECT, CREATE -> 1;
            case ACQUIRE -> keep(call, Optional.of(acquire(call)));
            case TRY_ACQUIRE -> keep(call, tryAcquire(call));
            case RELEASE ->
                switch (leases.remove(call.name()).release()) {
                    case RELEASED -> 1;
                    case LOST, EXPIRED -> 0;
                    case UNKNOWN -> -1;
                };
            case INCREMENT -> counter(call).increment();
            case GET -> counter(call).get();
            case SET_TO_1, SET_TO_2 -> {
                counter(call).set(call.operation() == Operation.SET_TO_1 ? 1 : 2);
                yield 1;
            }
        };
    }

    private AtomicCounter counter(Call call) {
        CounterOptions options = CounterOptions.defaults();
        if (call.primitive().isExactlyOnce()) options = options.withExactlyOnce(true);
        if (call.primitive().isDurable()) options = options.withDurability(allReplicas(call));
        return holdfast.counter(call.name(), options);
    }

    private DistributedLock lock(Call call) {
        return switch (call.primitive()) {
            case DURABLE_LOCK ->
                holdfast.lock(call.name(), LeaseOptions.defaults().withDurability(allReplicas(call)));
            case GRACE_WRITE_LOCK -> holdfast.readWriteLock(call.name()).writeLock();
            case GRACE_READ_LOCK -> holdfast.readWriteLock(call.name()).readLock();
            default -> holdfast.lock(call.name());
        };
    }

    /** Long enough that a wait at the old primary is still pending when the client moves to the new one. */
    private static Durability allReplicas(Call call) {
        return Durability.replicas(call.replicas(), Duration.ofSeconds(5));
    }

    private Lease acquire(Call call) throws InterruptedException {
        return switch (call.primitive()) {
            case PLAIN_LOCK -> holdfast.plainLock(call.name()).acquire();
            case SEMAPHORE, GRACE_SEMAPHORE ->
                holdfast.semaphore(call.name(), 1).acquire();
            default -> lock(call).acquire();
        };
    }

    private Optional<? extends Lease> tryAcquire(Call call) {
        return switch (call.primitive()) {
            case PLAIN_LOCK -> holdfast.plainLock(call.name()).tryAcquire();
            case SEMAPHORE, GRACE_SEMAPHORE ->
                holdfast.semaphore(call.name(), 1).tryAcquire();
            default -> lock(call).tryAcquire();
        };
    }

    private long keep(Call call, Optional<? extends Lease> lease) {
        lease.ifPresent(held -> leases.put(call.name(), held));
        return lease.isPresent() ? 1 : 0;
    }

    @Override
    public void close() {
        holdfast.close();
        closeLibrary.run();
    }
}
