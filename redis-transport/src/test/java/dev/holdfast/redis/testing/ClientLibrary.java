package dev.holdfast.redis.testing;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.connection.OutageTracking;
import dev.holdfast.redis.connection.ServerUri;
import dev.holdfast.redis.jedis.connection.JedisConnector;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.redisson.RedissonTransport;
import dev.holdfast.rig.ChildJvm;
import io.lettuce.core.RedisClient;
import io.lettuce.core.cluster.RedisClusterClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.ClusterServersConfig;
import org.redisson.config.Config;
import redis.clients.jedis.DefaultJedisClientConfig;

/**
 * The client libraries for which there are transports. Tests that have to pass with each of them open their
 * connections by {@link #chosen()}, which is set by {@code -Dholdfast.redis.transport=lettuce|redisson|jedis} ({@code
 * lettuce} by default): the build runs them once for each.
 */
public enum ClientLibrary {
    LETTUCE {
        @Override
        public Application open(String uri) {
            if (isCluster(uri)) return openCluster(uri);
            RedisClient client = RedisClient.create(uri);
            return new Client(timeout -> LettuceTransport.of(client, timeout), client::shutdown);
        }

        @Override
        public Application openCluster(String uri) {
            RedisClusterClient client = RedisClusterClient.create(uri);
            return new Client(timeout -> LettuceTransport.of(client, timeout), client::shutdown);
        }
    },
    REDISSON {
        @Override
        public Application open(String uri) {
            return isCluster(uri) ? openCluster(uri) : application(config(uri));
        }

        @Override
        public Application openCluster(String uri) {
            return application(clusterConfig(uri));
        }

        @Override
        public Application openBehind(RedisServer sentinel) {
            Config config = SentinelServers.config(List.of(sentinel.uri()));
            config.useSentinelServers().setCheckSentinelsList(false);
            return application(config);
        }

        private Application application(Config config) {
            RedissonClient client = Redisson.create(config);
            return new Client(timeout -> RedissonTransport.of(client, timeout), () -> end(client));
        }
    },
    JEDIS {
        @Override
        public Application open(String uri) {
            return new Client(
                    timeout -> new OutageTracking(
                            new JedisConnector(
                                            ServerUri.parse(uri),
                                            DefaultJedisClientConfig.builder().build(),
                                            CONNECT_TIMEOUT,
                                            timeout)
                                    .open(),
                            ServerUri.parse(uri).toString()),
                    () -> {});
        }
    };

    /** A transport for tests in which the library does not matter. */
    public static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final Map<String, Application> SHARED = new ConcurrentHashMap<>();

    /** The library chosen for this run. */
    public static ClientLibrary chosen() {
        return valueOf(System.getProperty("holdfast.redis.transport", "lettuce").toUpperCase(Locale.ROOT));
    }

    /** The options of a JVM that has to choose the same. */
    public static List<String> options() {
        List<String> options = new ArrayList<>(ChildJvm.SHORT_LIVED);
        options.add("-Dholdfast.redis.transport=" + chosen().name().toLowerCase(Locale.ROOT));
        return options;
    }

    /** The other library. */
    public ClientLibrary other() {
        return this == LETTUCE ? REDISSON : LETTUCE;
    }

    /** An application with its own client, for a server or for {@linkplain ClusterServers#uri() a cluster}. */
    public abstract Application open(String uri);

    /** An application for a cluster, even if the URI names only one node. */
    public Application openCluster(String uri) {
        return open(uri);
    }

    /** An application for the primary that this Sentinel knows as {@link SentinelServers#NAME}. */
    public Application openBehind(RedisServer sentinel) {
        return open(SentinelServers.uriOf(List.of(sentinel.uri())));
    }

    /** An application shared by all tests that do not inspect its connections. It ends with the JVM. */
    public Application shared(String uri) {
        return SHARED.computeIfAbsent(name() + " " + uri, key -> new Patient(open(uri)));
    }

    /** An application with one transport; closing the transport ends the application. */
    public RedisTransport connect(String uri, Duration commandTimeout) {
        Application application = open(uri);
        try {
            return new Closing(application.transport(commandTimeout), application);
        } catch (RuntimeException e) {
            application.close();
            throw e;
        }
    }

    /** As {@link #connect(String, Duration)}. */
    public RedisTransport connect(String uri) {
        return connect(uri, COMMAND_TIMEOUT);
    }

    /**
     * A Redisson client with few threads and one connection, and defaults otherwise: for example, it repeats
     * commands.
     */
    @SuppressWarnings("deprecation") // Redisson 3 has these settings only for each kind of server
    public static Config config(String uri) {
        URI place = URI.create(uri);
        Config config = new Config().setThreads(4).setNettyThreads(4);
        config.useSingleServer()
                .setAddress("redis://" + place.getHost() + ":" + place.getPort())
                .setConnectionMinimumIdleSize(1)
                .setSubscriptionConnectionMinimumIdleSize(0);
        String user = place.getUserInfo();
        if (user != null) {
            config.useSingleServer().setUsername(user.substring(0, user.indexOf(':')));
            config.useSingleServer().setPassword(user.substring(user.indexOf(':') + 1));
        }
        return config;
    }

    /**
     * Shuts the client down after its connections are closed, which would otherwise call threads that have ended. If
     * some do not close, shuts it down soon.
     */
    public static void end(RedissonClient client) {
        client.shutdown(0, 500, TimeUnit.MILLISECONDS);
    }

    private static Config clusterConfig(String uri) {
        Config config = new Config().setThreads(4).setNettyThreads(4);
        ClusterServersConfig cluster = config.useClusterServers();
        for (String node : uri.substring("redis://".length()).split(",")) cluster.addNodeAddress("redis://" + node);
        cluster.setMasterConnectionMinimumIdleSize(1)
                .setSlaveConnectionMinimumIdleSize(1)
                .setSubscriptionConnectionMinimumIdleSize(0);
        return config;
    }

    /** Whether the URI names several servers. */
    private static boolean isCluster(String uri) {
        return uri.indexOf(',') >= 0;
    }

    /** A client of an application. */
    public interface Application extends AutoCloseable {

        /** Opens another transport over this client. */
        RedisTransport transport(Duration commandTimeout);

        /** As {@link #transport(Duration)}. */
        default RedisTransport transport() {
            return transport(COMMAND_TIMEOUT);
        }

        @Override
        void close();
    }

    /** On a busy machine the first connection of a JVM may exceed the usual connect timeout. */
    private record Patient(Application application) implements Application {

        @Override
        public RedisTransport transport(Duration commandTimeout) {
            try {
                return application.transport(commandTimeout);
            } catch (BackendUnavailableException busy) {
                return application.transport(commandTimeout);
            }
        }

        @Override
        public void close() {
            application.close();
        }
    }

    private record Client(Function<Duration, RedisTransport> open, Runnable end) implements Application {

        @Override
        public RedisTransport transport(Duration commandTimeout) {
            return open.apply(commandTimeout);
        }

        @Override
        public void close() {
            end.run();
        }
    }
}
