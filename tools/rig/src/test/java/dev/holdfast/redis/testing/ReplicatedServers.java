package dev.holdfast.redis.testing;

import dev.holdfast.rig.RedisClient;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A primary and its replicas: real servers on 127.0.0.1 for one test, without Sentinels. */
public final class ReplicatedServers implements AutoCloseable {

    private static final long GENEROUS_SECONDS = 60;

    private final RedisServer primary;
    private final List<RedisServer> replicas = new ArrayList<>();

    private ReplicatedServers(RedisServer primary) {
        this.primary = primary;
    }

    /**
     * Starts the servers, and returns when all replicas are synchronised.
     *
     * @param settings of each server, as command line arguments
     */
    public static ReplicatedServers start(int replicas, String... settings) {
        ReplicatedServers servers = new ReplicatedServers(RedisServer.start(settings));
        try {
            for (int i = 0; i < replicas; i++) servers.replicas.add(servers.primary.startReplica(settings));
            servers.awaitLinks(replicas);
        } catch (RuntimeException | AssertionError e) {
            servers.close();
            throw e;
        }
        return servers;
    }

    public RedisServer primary() {
        return primary;
    }

    public RedisServer replica(int which) {
        return replicas.get(which);
    }

    /** Freezes all replicas but this many, with their connections open, and resumes the others. */
    public void confirming(int count) {
        for (int i = 0; i < replicas.size(); i++) {
            if (i < count) replicas.get(i).thaw();
            else replicas.get(i).freeze();
        }
        awaitConfirmed(count);
    }

    /**
     * Disconnects all replicas from the primary. They are frozen and their connections closed, because the kernel
     * would deliver buffered data when they resume.
     */
    public void cutOff() {
        replicas.forEach(RedisServer::freeze);
        primary.command("CLIENT", "KILL", "TYPE", "replica");
    }

    /** Kills the primary and promotes this replica. */
    public RedisServer failOver(int replica) {
        primary.kill();
        RedisServer next = replicas.get(replica);
        next.thaw();
        next.command("REPLICAOF", "NO", "ONE");
        return next;
    }

    private void awaitLinks(int count) {
        await("replicas are online", () -> {
            String info = primary.command("INFO", "replication");
            return info.lines()
                            .filter(line -> line.startsWith("slave") && line.contains("state=online"))
                            .count()
                    == count;
        });
        awaitConfirmed(count);
    }

    /** The number of replicas that confirm a write now. */
    private void awaitConfirmed(int count) {
        await(count + " replicas confirm", () -> {
            try (RedisClient client = new RedisClient(URI.create(primary.uri()))) {
                client.command("SET", "confirmed", "1", "PX", "60000");
                return client.command("WAIT", Integer.toString(replicas.size()), "100")
                        .equals("" + count);
            }
        });
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .pollInterval(20, TimeUnit.MILLISECONDS)
                .atMost(GENEROUS_SECONDS, TimeUnit.SECONDS)
                .until(condition);
    }

    @Override
    public void close() {
        replicas.forEach(RedisServer::close);
        primary.close();
    }
}
