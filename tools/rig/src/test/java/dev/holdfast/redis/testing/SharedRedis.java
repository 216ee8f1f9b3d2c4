package dev.holdfast.redis.testing;

import dev.holdfast.redis.testing.HostedRedis.Service;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The Redis for contracts, without data: the {@linkplain RedisServer#shared() shared server}, or by {@code
 * -Dholdfast.redis.topology} the {@linkplain ClusterServers#shared() shared cluster} ({@code cluster}), or a {@linkplain
 * HostedRedis hosted service} ({@code memorystore}, for example).
 */
public record SharedRedis(String uri, Runnable emptying) {

    static final String TOPOLOGY = "holdfast.redis.topology";
    static final String CLUSTER = "cluster";

    private static final Map<Service, HostedRedis> HOSTED = new ConcurrentHashMap<>();

    /** The Redis chosen for this run. */
    public static SharedRedis chosen() {
        if (System.getProperty(TOPOLOGY, "").equals(CLUSTER)) {
            ClusterServers cluster = ClusterServers.shared();
            return new SharedRedis(cluster.uri(), cluster::flush);
        }
        Optional<Service> service = Stream.of(Service.values())
                .filter(each -> each.name().equalsIgnoreCase(System.getProperty(TOPOLOGY, "")))
                .findFirst();
        if (service.isPresent()) {
            HostedRedis hosted = HOSTED.computeIfAbsent(service.get(), HostedRedis::start);
            hosted.command("FLUSHALL");
            return new SharedRedis(hosted.uri(), () -> hosted.command("FLUSHALL"));
        }
        RedisServer server = RedisServer.shared();
        return new SharedRedis(server.restrictedUri(), () -> server.command("FLUSHALL"));
    }

    /** Whether this is a cluster. */
    public boolean isCluster() {
        return uri.indexOf(',') >= 0;
    }

    /** Whether the server counts the subscribers that a message reaches. */
    public boolean countsListeners() {
        return !isCluster() && !System.getProperty(TOPOLOGY, "").equalsIgnoreCase(Service.ENTERPRISE.name());
    }

    /** Whether clients can be asked who holds and who waits. */
    public boolean inspects() {
        return !System.getProperty(TOPOLOGY, "").equalsIgnoreCase(Service.SERVERLESS.name());
    }

    /** Deletes all data. */
    public void empty() {
        emptying.run();
    }
}
