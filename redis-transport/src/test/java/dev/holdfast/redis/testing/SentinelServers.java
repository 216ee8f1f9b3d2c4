package dev.holdfast.redis.testing;

import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.redis.testing.ClientLibrary.Application;
import dev.holdfast.rig.Sentinels;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** {@link Sentinels} and servers as they were chosen for tests. */
public final class SentinelServers extends Sentinels<RedisServer> {

    /** The primary's name in the configuration of the Sentinels. */
    public static final String NAME = "holdfast-primary";

    /** After this time without a reply a Sentinel considers a server failed. */
    public static final Duration DOWN_AFTER = Duration.ofSeconds(1);

    private SentinelServers() {
        super(NAME);
    }

    /** Starts all servers, and waits until they know each other. */
    public static SentinelServers start() {
        SentinelServers all = new SentinelServers();
        all.form(RedisServer::start, RedisServer::startSentinel, DOWN_AFTER);
        return all;
    }

    /** Starts a single Sentinel for this primary. It fails over only when it is told to. */
    public static RedisServer watch(RedisServer primary) {
        return RedisServer.startSentinel(
                "sentinel monitor " + NAME + " " + primary.host() + " " + primary.port() + " 2");
    }

    /** The URI with these Sentinels, given as {@code redis://host:port}. */
    public static String uriOf(List<String> sentinels) {
        return "redis-sentinel://"
                + sentinels.stream()
                        .map(each -> each.substring("redis://".length()))
                        .collect(Collectors.joining(","))
                + "/0#" + NAME;
    }

    /** A Redisson configuration with these Sentinels, given as {@code redis://host:port}. */
    public static Config config(List<String> sentinels) {
        Config config = new Config().setThreads(4).setNettyThreads(4);
        config.useSentinelServers()
                .setMasterName(NAME)
                .addSentinelAddress(sentinels.toArray(String[]::new))
                .setMasterConnectionMinimumIdleSize(1)
                .setSlaveConnectionMinimumIdleSize(1)
                .setSubscriptionConnectionMinimumIdleSize(0);
        return config;
    }

    /** A transport with its own client, over the library chosen for this run. */
    public RedisTransport connect() {
        List<String> addresses = sentinels().stream().map(RedisServer::uri).toList();
        if (ClientLibrary.chosen() == ClientLibrary.LETTUCE) return LettuceTransport.connect(uri());
        if (ClientLibrary.chosen() == ClientLibrary.JEDIS) return JedisTransport.connect(uri());
        RedissonClient client = Redisson.create(config(addresses));
        try {
            return new Closing(RedissonTransport.of(client), new Application() {
                @Override
                public RedisTransport transport(Duration commandTimeout) {
                    return RedissonTransport.of(client, commandTimeout);
                }

                @Override
                public void close() {
                    ClientLibrary.end(client);
                }
            });
        } catch (RuntimeException e) {
            ClientLibrary.end(client);
            throw e;
        }
    }
}
