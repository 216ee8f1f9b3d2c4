package dev.holdfast.rig;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * A primary with two replicas, watched by three Sentinels: real servers on free ports of 127.0.0.1. Ready within about
 * 3 s; a failover takes about 2 s longer than the Sentinels wait for the primary.
 *
 * @param <S> the servers and Sentinels
 */
public class Sentinels<S extends LocalRedis> implements AutoCloseable {

    private static final int REPLICAS = 2;
    private static final int SENTINELS = 3;

    private final String name;
    private final List<S> servers = new CopyOnWriteArrayList<>();
    private final List<S> sentinels = new CopyOnWriteArrayList<>();
    private final Set<S> frozen = ConcurrentHashMap.newKeySet();

    /** @param name of the primary, in the configuration of the Sentinels */
    public Sentinels(String name) {
        this.name = name;
    }

    /**
     * Starts all servers, and returns when they know each other. If that fails, no server is left.
     *
     * @param downAfter after this time without a reply a Sentinel considers a server failed
     */
    public final void form(Launcher<S> data, Launcher<S> watching, Duration downAfter) {
        try {
            S primary = data.start();
            servers.add(primary);
            String port = Integer.toString(primary.port());
            for (int i = 0; i < REPLICAS; i++) servers.add(data.start("--replicaof", primary.host(), port));
            for (int i = 0; i < SENTINELS; i++) {
                S sentinel = watching.start(
                        "sentinel monitor " + name + " " + primary.host() + " " + port + " 2",
                        "sentinel down-after-milliseconds " + name + " " + downAfter.toMillis(),
                        "sentinel failover-timeout " + name + " 3000",
                        "sentinel parallel-syncs " + name + " " + REPLICAS);
                sentinels.add(sentinel);
                // By default Sentinels check the servers every 10 s and greet each other every 2 s. Before 7.0 this
                // cannot be changed.
                sentinel.command("SENTINEL", "DEBUG", "info-period", "500", "publish-period", "200");
            }
            awaitHealthy();
            // A Sentinel counts a peer before it has connected to it. Redisson ignores such peers.
            Await.until("the Sentinels to connect to each other", this::areConnected);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    /** {@code redis-sentinel://host:port,host:port,host:port/0#name}. */
    public String uri() {
        return "redis-sentinel://"
                + sentinels.stream()
                        .map(each -> each.host() + ":" + each.port())
                        .collect(Collectors.joining(","))
                + "/0#" + name;
    }

    /** The primary and the replicas, including killed ones. */
    public List<S> servers() {
        return List.copyOf(servers);
    }

    /** The Sentinels. */
    public List<S> sentinels() {
        return List.copyOf(sentinels);
    }

    /** The server that most Sentinels consider the primary. */
    public S primary() {
        return servers.stream()
                .filter(each -> sentinels.stream()
                                        .filter(sentinel -> calls(sentinel, each))
                                        .count()
                                * 2
                        > sentinels.size())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the Sentinels do not agree"));
    }

    /** Whether any running Sentinel considers this server the primary, so that a failover to it is complete. */
    public boolean isAnnounced(S server) {
        return sentinels.stream().anyMatch(sentinel -> calls(sentinel, server));
    }

    /** The number of failovers so far. */
    public long failovers() {
        return sentinels.stream()
                .filter(this::isAwake)
                .mapToLong(each -> Long.parseLong(field(watched(each), "config-epoch")))
                .max()
                .orElseThrow();
    }

    /** Freezes a server or a Sentinel. */
    public void freeze(S one) {
        frozen.add(one);
        one.freeze();
    }

    /** Resumes a server or a Sentinel. */
    public void thaw(S one) {
        one.thaw();
        frozen.remove(one);
    }

    /** Waits until a running Sentinel names another primary than this one, and returns that primary. */
    public S awaitFailoverFrom(S old) {
        List<S> announced = new CopyOnWriteArrayList<>();
        Await.until(
                "the Sentinels to announce another primary",
                () -> servers.stream().anyMatch(each -> !each.equals(old) && isAnnounced(each) && announced.add(each)));
        return announced.get(0);
    }

    /** Waits until every running server is the primary or its replica, and all Sentinels agree. */
    public void awaitHealthy() {
        Await.until("the Sentinels to agree", this::isHealthy);
    }

    /** The Sentinels end first: otherwise they would see to a failover while the servers end. */
    @Override
    public void close() {
        sentinels.forEach(LocalRedis::close);
        servers.forEach(LocalRedis::close);
    }

    private boolean isHealthy() {
        S primary = primary();
        for (S each : servers) {
            if (each.equals(primary) || !isAwake(each)) continue;
            List<String> role = each.command("ROLE").lines().toList();
            if (!role.get(0).equals("slave") || !role.get(2).equals(Integer.toString(primary.port()))) return false;
            if (!role.get(3).equals("connected")) return false;
        }
        return sentinels.stream().allMatch(each -> !isAwake(each) || (calls(each, primary) && isInformed(each)));
    }

    private boolean areConnected() {
        return sentinels.stream()
                .map(each -> each.command("SENTINEL", "SENTINELS", name))
                .noneMatch(peers -> peers.contains("disconnected") || peers.contains("s_down"));
    }

    private boolean isInformed(S sentinel) {
        List<String> words = watched(sentinel);
        return words.contains("master")
                && field(words, "num-slaves").equals(Integer.toString(REPLICAS))
                && field(words, "num-other-sentinels").equals(Integer.toString(SENTINELS - 1));
    }

    /** What the Sentinel knows of the primary: names and values in turn. */
    private List<String> watched(S sentinel) {
        return sentinel.command("SENTINEL", "MASTER", name).lines().toList();
    }

    private static String field(List<String> words, String name) {
        return words.get(words.indexOf(name) + 1);
    }

    private boolean isAwake(S one) {
        return one.isAlive() && !frozen.contains(one);
    }

    private boolean calls(S sentinel, S server) {
        if (!isAwake(sentinel)) return false;
        String said = sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name);
        return said.equals(server.host() + "\n" + server.port());
    }
}
