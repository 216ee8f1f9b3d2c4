package dev.holdfast.bench.subject;

import dev.holdfast.Holdfast;
import dev.holdfast.redis.lettuce.LettuceTransport;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.BaseConfig;
import org.redisson.config.Config;
import org.redisson.config.ConstantDelay;

/**
 * One client of a fleet. It has its own connections, but shares threads with the others, so that a thousand fit into one
 * JVM. Clients are never closed: their JVM is killed.
 */
public interface FleetClient {

    /** The size of the semaphore. */
    int PERMITS = 8;

    /** A held lock or permit. */
    interface Hold {
        CompletionStage<?> release();
    }

    CompletionStage<Hold> lock(String name);

    CompletionStage<Hold> permit(String name);

    /**
     * A factory of connected clients of Holdfast or Redisson.
     *
     * @param uri in Holdfast's notation: one server, Sentinels, or the nodes of a cluster
     */
    static Supplier<FleetClient> factory(Subject subject, String uri) {
        if (subject == Subject.HOLDFAST) {
            LettuceTransport.Builder shared = LettuceTransport.builder(uri);
            return () -> of(Holdfast.over(
                    LettuceTransport.builder(uri).sharingThread(shared).connect()));
        }
        EventLoopGroup eventLoop = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
        ExecutorService callbacks = Executors.newFixedThreadPool(2);
        return () -> of(
                Redisson.create(config(uri).setEventLoopGroup(eventLoop).setExecutor(callbacks)),
                subject == Subject.REDISSON_FAIR);
    }

    /**
     * Redisson's defaults, with three exceptions. Pools keep 1 idle connection: with 24, a thousand clients exceed {@code
     * maxclients}. The timeouts are long, so that a backlog in the shared event loop causes no retries.
     * The retry delay is constant: each client has a timer thread, which ticks every 10 to 50 ms with a jittered delay and
     * every 100 ms with this one.
     */
    private static Config config(String uri) {
        URI parsed = URI.create(uri);
        String[] addresses = Stream.of(parsed.getAuthority().split(","))
                .map(address -> "redis://" + address)
                .toArray(String[]::new);
        Config config = new Config();
        BaseConfig<?> servers;
        if (parsed.getFragment() != null) {
            servers = config.useSentinelServers()
                    .setMasterName(parsed.getFragment())
                    .addSentinelAddress(addresses)
                    .setMasterConnectionMinimumIdleSize(1)
                    .setSlaveConnectionMinimumIdleSize(1);
        } else if (addresses.length > 1) {
            servers = config.useClusterServers()
                    .addNodeAddress(addresses)
                    .setMasterConnectionMinimumIdleSize(1)
                    .setSlaveConnectionMinimumIdleSize(1);
        } else {
            servers = config.useSingleServer().setAddress(uri).setConnectionMinimumIdleSize(1);
        }
        servers.setTimeout(30_000);
        servers.setSubscriptionTimeout(30_000);
        servers.setRetryDelay(new ConstantDelay(Duration.ofMillis(1_500)));
        return config;
    }

    private static FleetClient of(Holdfast client) {
        return new FleetClient() {
            @Override
            public CompletionStage<Hold> lock(String name) {
                return client.lock(name).acquireAsync().thenApply(lease -> lease::releaseAsync);
            }

            @Override
            public CompletionStage<Hold> permit(String name) {
                return client.semaphore(name, PERMITS).acquireAsync().thenApply(lease -> lease::releaseAsync);
            }
        };
    }

    private static FleetClient of(RedissonClient client, boolean fair) {
        return new FleetClient() {
            // Stands in for a thread id; the client's own id makes the owner unique.
            private static final long OWNER = 1;

            private volatile boolean sized;

            @Override
            public CompletionStage<Hold> lock(String name) {
                RLock lock = fair ? client.getFairLock(name) : client.getLock(name);
                return lock.lockAsync(OWNER).thenApply(held -> () -> lock.unlockAsync(OWNER));
            }

            @Override
            public CompletionStage<Hold> permit(String name) {
                RPermitExpirableSemaphore semaphore = client.getPermitExpirableSemaphore(name);
                if (!sized) {
                    return semaphore.trySetPermitsAsync(PERMITS).thenCompose(set -> {
                        sized = true;
                        return permit(name);
                    });
                }
                return semaphore
                        .acquireAsync(Library.LEASE_MILLIS, TimeUnit.MILLISECONDS)
                        .thenApply(id -> () -> semaphore.releaseAsync(id));
            }
        };
    }
}
