package dev.holdfast.examples.common;

import dev.holdfast.rig.Cluster;
import dev.holdfast.rig.Launcher;
import dev.holdfast.rig.LocalRedis;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;

/** A Redis Cluster of three primaries with a replica each, which takes the place of its primary when that is silent for 1 s. */
public final class ClusterServers implements Servers {

    private final Cluster<LocalRedis> cluster;
    private final List<NavigableSet<Integer>> shards;

    /** Starts all of them, and returns when they are one cluster. */
    public ClusterServers(Launcher<LocalRedis> launcher) {
        cluster = new Cluster<>(launcher);
        cluster.form(3, 1);
        shards = cluster.primaries().stream().map(cluster::slotsOf).toList();
    }

    @Override
    public String name() {
        return "local Redis Cluster (3 primaries with one replica each)";
    }

    @Override
    public List<String> uris() {
        return List.of(cluster.uri());
    }

    @Override
    public List<String> layout() {
        return cluster.primaries().stream().map(this::shard).toList();
    }

    private String shard(LocalRedis primary) {
        NavigableSet<Integer> slots = cluster.slotsOf(primary);
        List<LocalRedis> replicas = cluster.replicasOf(primary);
        String copies = replicas.isEmpty() ? "no replica" : "replica " + SentinelServers.ports(replicas);
        return "%d primary of slots %d to %d, %s".formatted(primary.port(), slots.first(), slots.last(), copies);
    }

    @Override
    public boolean isShared(String lock, String other) {
        return shards.stream().anyMatch(slots -> slots.contains(slot(lock)) && slots.contains(slot(other)));
    }

    /** All that is kept of one name is in one slot, that of what stands in the braces. */
    private int slot(String name) {
        return cluster.slotOf("{" + name + "}");
    }

    @Override
    public LocalRedis primaryOf(String lock, int choice) {
        return cluster.primaryOf(slot(lock));
    }

    @Override
    public Optional<LocalRedis> fail(LocalRedis server, boolean killed) {
        int slot = cluster.slotsOf(server).first();
        if (killed) cluster.kill(server);
        else cluster.freeze(server);
        return Optional.of(cluster.awaitFailoverFrom(server, slot));
    }

    @Override
    public void recover(LocalRedis server, boolean killed) {
        if (killed) cluster.restart(server);
        else cluster.thaw(server);
        cluster.awaitHealthy();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
