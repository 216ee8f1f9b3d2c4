package dev.holdfast.bench.subject;

import static dev.holdfast.bench.subject.Library.LEASE_MILLIS;

import dev.holdfast.Holdfast;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.spring.adapter.HoldfastLockProvider;
import dev.holdfast.spring.adapter.HoldfastLockRegistry;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** The locks of Spring Integration and ShedLock over Spring Data's connections, and Holdfast behind their interfaces. */
final class SpringLocks {

    private SpringLocks() {}

    /**
     * Spring Integration's lock registry, with leases of 30 s.
     *
     * @param renewing false by default; the first renewal is sent at once, which makes a third script per hold
     */
    static Library spring(String uri, RedisLockType type, boolean renewing) {
        LettuceConnectionFactory connections = springData(uri);
        ThreadPoolTaskScheduler renewals = new ThreadPoolTaskScheduler();
        RedisLockRegistry registry = new RedisLockRegistry(connections, "bench", LEASE_MILLIS);
        registry.setRedisLockType(type);
        if (renewing) {
            renewals.setDaemon(true);
            renewals.initialize();
            registry.setRenewalTaskScheduler(renewals);
        }
        return new SingleUse(Use.LOCK, name -> new Gate.OfJava(registry.obtain(name)), () -> {
            registry.destroy();
            renewals.shutdown();
            connections.destroy();
        });
    }

    /** ShedLock's Redis provider, which compares before it deletes, as all others do. */
    static Library shedLock(String uri) {
        LettuceConnectionFactory connections = springData(uri);
        LockProvider provider =
                new RedisLockProvider.Builder(connections).safeUpdate(true).build();
        return new SingleUse(Use.LOCK, name -> gate(provider, name), connections::destroy);
    }

    /** The same provider over Jedis, with a pool that has a connection for each thread. */
    static Library shedLockOverJedis(String uri) {
        GenericObjectPoolConfig<Object> pool = new GenericObjectPoolConfig<>();
        pool.setMaxTotal(64);
        pool.setMaxIdle(64);
        // Not parsed by Lettuce, whose classes would count towards this cold start.
        ServerUri server = ServerUri.parse(uri);
        var client =
                JedisClientConfiguration.builder().usePooling().poolConfig(pool).and();
        if (server.tls()) client.useSsl();
        JedisConnectionFactory connections = server.primary() == null
                ? new JedisConnectionFactory(standalone(server), client.build())
                : new JedisConnectionFactory(
                        (RedisSentinelConfiguration) LettuceConnectionFactory.createRedisConfiguration(uri),
                        client.build());
        connections.afterPropertiesSet();
        connections.start();
        LockProvider provider =
                new RedisLockProvider.Builder(connections).safeUpdate(true).build();
        return new SingleUse(Use.LOCK, name -> gate(provider, name), connections::destroy);
    }

    private static RedisStandaloneConfiguration standalone(ServerUri server) {
        var standalone = new RedisStandaloneConfiguration(
                server.hosts().get(0).host(), server.hosts().get(0).port());
        standalone.setUsername(server.login().user());
        standalone.setPassword(server.login().password());
        standalone.setDatabase(server.database());
        return standalone;
    }

    private static LettuceConnectionFactory springData(String uri) {
        LettuceConnectionFactory connections =
                new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(RedisURI.create(uri)));
        connections.afterPropertiesSet();
        connections.start();
        return connections;
    }

    /** Holdfast in place of Spring Integration's registry, as in an application that exchanged one bean. */
    static Library holdfastRegistry(String uri) {
        Holdfast holdfast = Holdfast.connect(uri);
        HoldfastLockRegistry registry = new HoldfastLockRegistry(holdfast, "bench");
        return new SingleUse(Use.LOCK, name -> new Gate.OfJava(registry.obtain(name)), holdfast::close);
    }

    /** Holdfast in place of ShedLock's provider. */
    static Library holdfastProvider(String uri) {
        Holdfast holdfast = Holdfast.connect(uri);
        LockProvider provider = new HoldfastLockProvider(holdfast);
        return new SingleUse(Use.LOCK, name -> gate(provider, name), holdfast::close);
    }

    /** A provider never waits: a held lock is skipped. */
    private static Gate gate(LockProvider provider, String name) {
        Duration lease = Duration.ofMillis(LEASE_MILLIS);
        return new Gate() {
            @Override
            public Held acquire() throws Exception {
                return tryAcquire().orElseThrow(() -> new UnsupportedOperationException("ShedLock does not wait"));
            }

            @Override
            public Optional<Held> tryAcquire() {
                return provider.lock(new LockConfiguration(Instant.now(), name, lease, Duration.ZERO))
                        .map(lock -> lock::unlock);
            }
        };
    }
}
