package dev.holdfast.redis;

import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClientLibrary.Application;
import dev.holdfast.redis.testing.ClusterServers;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SentinelServers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The {@link TransportContract} over each client library, on the smallest instance of each topology. */
final class TransportContracts {

    private TransportContracts() {}

    /** Starts the servers once, and one application for each library. */
    @ParameterizedClass
    @EnumSource(ClientLibrary.class)
    @TestInstance(Lifecycle.PER_CLASS)
    abstract static class OverEachLibrary extends TransportContract {

        private final Map<ClientLibrary, Application> applications = new EnumMap<>(ClientLibrary.class);
        private final Deque<AutoCloseable> started = new ArrayDeque<>();

        @Parameter
        ClientLibrary library;

        abstract Application open(ClientLibrary library);

        final <T extends AutoCloseable> T closedAtTheEnd(T resource) {
            started.push(resource);
            return resource;
        }

        @Override
        final Application application() {
            return applications.computeIfAbsent(library, absent -> closedAtTheEnd(open(absent)));
        }

        @AfterAll
        void stop() throws Exception {
            while (!started.isEmpty()) started.pop().close();
        }
    }

    static class OneServer extends OverEachLibrary {

        private final RedisServer server = closedAtTheEnd(RedisServer.start());

        @Override
        RedisServer server() {
            return server;
        }

        @Override
        Application open(ClientLibrary library) {
            return library.open(server.uri());
        }
    }

    @Tag("long")
    static class BehindASentinel extends OverEachLibrary {

        private final RedisServer primary = closedAtTheEnd(RedisServer.start());
        private final RedisServer sentinel = closedAtTheEnd(SentinelServers.watch(primary));

        @Override
        RedisServer server() {
            return primary;
        }

        @Override
        Application open(ClientLibrary library) {
            return library.openBehind(sentinel);
        }
    }

    @Tag("long")
    static class OnACluster extends OverEachLibrary {

        private final ClusterServers cluster = closedAtTheEnd(ClusterServers.start(1, 0));

        OnACluster() {
            // A lone node does not know its address, without which Redisson does not start.
            RedisServer node = cluster.servers().get(0);
            node.config("cluster-announce-ip", node.host());
        }

        @Override
        RedisServer server() {
            return cluster.servers().get(0);
        }

        @Override
        Application open(ClientLibrary library) {
            return library.openCluster(server().uri());
        }
    }
}
