package dev.holdfast.scenarios;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.scenarios.Application.Call;
import dev.holdfast.scenarios.Scenario.Connection;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Holdfast over one of its connections. */
final class HoldfastClient implements Client {

    private final Holdfast holdfast;
    private final Runnable closeLibrary;
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();

    private HoldfastClient(Holdfast holdfast, Runnable closeLibrary) {
        this.holdfast = holdfast;
        this.closeLibrary = closeLibrary;
    }

    static HoldfastClient connect(Connection connection, String uri) {
        return switch (connection) {
            case BUILT_IN -> new HoldfastClient(Holdfast.connect(uri), () -> {});
            case JEDIS -> new HoldfastClient(Holdfast.over(JedisTransport.connect(uri)), () -> {});
            case OWN_LETTUCE -> {
                if (PeerClient.isCluster(uri)) {
                    RedisClusterClient lettuce = RedisClusterClient.create(
                            PeerClient.nodes(uri).stream().map(RedisURI::create).toList());
                    yield new HoldfastClient(Holdfast.over(LettuceTransport.of(lettuce)), lettuce::shutdown);
                }
                RedisClient lettuce = RedisClient.create(uri);
                yield new HoldfastClient(Holdfast.over(LettuceTransport.of(lettuce)), lettuce::shutdown);
            }
            case REDISSON -> {
                Config config = PeerClient.config(uri);
                // Holdfast does not use this pool, whose 24 idle connections would only load the proxy.
                if (config.isSingleConfig()) config.useSingleServer().setConnectionMinimumIdleSize(1);
                RedissonClient redisson = Redisson.create(config);
                yield new HoldfastClient(Holdfast.over(RedissonTransport.of(redisson)), redisson::shutdown);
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
            case RELEASE -> {
                // UNKNOWN is no failure: the release is retried, and the rival notices if the lock stays blocked.
                ReleaseOutcome outcome = leases.remove(call.name()).release();
                yield outcome == ReleaseOutcome.LOST || outcome == ReleaseOutcome.EXPIRED ? 0 : 1;
            }
            case INCREMENT -> holdfast.counter(call.name()).increment();
            case GET -> holdfast.counter(call.name()).get();
        };
    }

    private Lease acquire(Call call) throws InterruptedException {
        return switch (call.primitive()) {
            case PLAIN_LOCK -> holdfast.plainLock(call.name()).acquire();
            case SEMAPHORE -> holdfast.semaphore(call.name(), 1).acquire();
            default -> holdfast.lock(call.name()).acquire();
        };
    }

    private Optional<? extends Lease> tryAcquire(Call call) {
        return switch (call.primitive()) {
            case PLAIN_LOCK -> holdfast.plainLock(call.name()).tryAcquire();
            case SEMAPHORE -> holdfast.semaphore(call.name(), 1).tryAcquire();
            default -> holdfast.lock(call.name()).tryAcquire();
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
