package dev.holdfast.redis.testing;

import dev.holdfast.rig.Cluster;
import dev.holdfast.rig.Launcher;
import dev.holdfast.rig.Ports;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.opentest4j.TestAbortedException;

/** A {@link Cluster} of the servers that were chosen for tests. */
public final class ClusterServers extends Cluster<RedisServer> {

    private static final ReentrantLock ONCE = new ReentrantLock();
    private static final Map<String, ClusterServers> SHARED = new HashMap<>();

    private final Map<RedisServer, Integer> tlsPorts;

    private ClusterServers(Launcher<RedisServer> launcher, Map<RedisServer, Integer> tlsPorts) {
        super(launcher);
        this.tlsPorts = tlsPorts;
    }

    /** Three primaries shared by many tests, without data. They end with the JVM, and must not be killed or changed. */
    public static ClusterServers shared() {
        ONCE.lock();
        try {
            ClusterServers cluster = SHARED.computeIfAbsent(RedisServer.choice(), choice -> start(3, 0));
            cluster.flush();
            return cluster;
        } finally {
            ONCE.unlock();
        }
    }

    /**
     * A new cluster for one test, whose slots are divided equally among the primaries.
     *
     * @param replicas for each primary
     * @param settings of each server, as command line arguments
     */
    public static ClusterServers start(int primaries, int replicas, String... settings) {
        Launcher<RedisServer> launcher = own -> RedisServer.start(joined(List.of(own), List.of(settings)));
        return formed(new ClusterServers(launcher, Map.of()), primaries, replicas);
    }

    /**
     * A cluster whose servers also accept TLS, use it among each other, and are named {@code localhost}, as in their
     * certificate. Only the methods of this class use plain text.
     */
    public static ClusterServers startTls(int primaries, int replicas, Authority authority) {
        if (!RedisServer.choice().equals("usual"))
            throw new TestAbortedException("needs servers that have TLS, and the files of this machine");
        List<String> settings = List.of(
                "--tls-cluster",
                "yes",
                "--tls-replication",
                "yes",
                "--cluster-announce-hostname",
                "localhost",
                "--cluster-preferred-endpoint-type",
                "hostname");
        Map<RedisServer, Integer> tlsPorts = new ConcurrentHashMap<>();
        Launcher<RedisServer> launcher = own -> {
            int port = Ports.free();
            RedisServer server = RedisServer.start(joined(List.of(own), settings, authority.settings(port)));
            tlsPorts.put(server, port);
            return server;
        };
        return formed(new ClusterServers(launcher, tlsPorts), primaries, replicas);
    }

    @SafeVarargs
    private static String[] joined(List<String>... parts) {
        List<String> all = new ArrayList<>();
        for (List<String> part : parts) all.addAll(part);
        return all.toArray(String[]::new);
    }

    private static ClusterServers formed(ClusterServers cluster, int primaries, int replicas) {
        if (RedisServer.isOlderThanSeven())
            throw new TestAbortedException("clusters are made by words that Redis 6.2 does not know");
        cluster.form(primaries, replicas);
        return cluster;
    }

    /** The TLS address of this server. */
    public int tlsPort(RedisServer server) {
        return tlsPorts.get(server);
    }

    /** Sends one command to the owner of this key. */
    public String command(String key, String... words) {
        return primaryOf(key).command(words);
    }

    /** Deletes all data. */
    public void flush() {
        primaries().forEach(each -> each.command("FLUSHALL"));
    }
}
