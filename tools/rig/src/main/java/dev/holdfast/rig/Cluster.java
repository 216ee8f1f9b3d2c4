package dev.holdfast.rig;

import static java.util.function.Predicate.not;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Redis Cluster: real servers on free ports of 127.0.0.1, which store nothing but the cluster's configuration. Ready
 * within about 3 s; a failover takes about as long.
 *
 * <p>Use the methods of this class to kill, freeze and restart servers: then no dead server is asked for the state of
 * the cluster.
 *
 * @param <S> the servers
 */
public class Cluster<S extends LocalRedis> implements AutoCloseable {

    /** After this time without a reply the other servers consider a server failed. */
    public static final Duration NODE_TIMEOUT = Duration.ofSeconds(1);

    private static final int SLOTS = 16_384;

    private final Launcher<S> launcher;
    private final List<S> servers = new CopyOnWriteArrayList<>();
    private final Map<S, Integer> busPorts = new ConcurrentHashMap<>();
    private final Map<S, String> ids = new ConcurrentHashMap<>();
    private final Set<S> silent = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> slots = new ConcurrentHashMap<>();

    /** @param launcher starts each server, with the settings it is given and maybe more */
    public Cluster(Launcher<S> launcher) {
        this.launcher = launcher;
    }

    /**
     * Starts all servers, divides the slots equally among the primaries, and returns when all agree. If that fails, no
     * server is left.
     *
     * @param replicas for each primary
     */
    public final void form(int primaries, int replicas) {
        try {
            for (int i = 0; i < primaries * (1 + replicas); i++) {
                S server = launch();
                // Otherwise all have the same epoch, and need a while to resolve the conflict.
                ok(server, "CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
                if (i < primaries) {
                    String last = Integer.toString(SLOTS * (i + 1) / primaries - 1);
                    ok(server, "CLUSTER", "ADDSLOTSRANGE", Integer.toString(SLOTS * i / primaries), last);
                }
            }
            for (S each : servers) meetEarlier(each);
            awaitAcquainted();
            for (int i = primaries; i < servers.size(); i++) replicate(servers.get(i), servers.get(i % primaries));
            awaitHealthy();
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    /** All servers as seeds: {@code redis://host:port,host:port}. */
    public String uri() {
        return "redis://"
                + servers.stream().map(each -> each.host() + ":" + each.port()).collect(Collectors.joining(","));
    }

    /** The servers that were started and not removed, including killed ones. */
    public List<S> servers() {
        return List.copyOf(servers);
    }

    /** The primaries. */
    public List<S> primaries() {
        return members().stream()
                .filter(each -> each.primary && !each.slots.isEmpty())
                .map(each -> server(each.port))
                .toList();
    }

    /** The slots of this primary. */
    public NavigableSet<Integer> slotsOf(S primary) {
        return members().stream()
                .filter(each -> each.port == primary.port())
                .map(Member::slots)
                .findFirst()
                .orElseThrow();
    }

    /** The owner of this key's slot. */
    public S primaryOf(String key) {
        return primaryOf(slotOf(key));
    }

    /** The owner of this slot. */
    public S primaryOf(int slot) {
        return members().stream()
                .filter(each -> each.primary && each.slots.contains(slot))
                .map(each -> server(each.port))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("nobody has slot " + slot));
    }

    /** The slot of this key, as the servers compute it. */
    public int slotOf(String key) {
        return slots.computeIfAbsent(key, each -> Integer.parseInt(witness().command("CLUSTER", "KEYSLOT", each)));
    }

    /** The replicas of this server. */
    public List<S> replicasOf(S primary) {
        return members().stream()
                .filter(each -> each.primaryId.equals(id(primary)))
                .map(each -> server(each.port))
                .toList();
    }

    /** Kills the server with SIGKILL. */
    public void kill(S server) {
        silent.add(server);
        server.kill();
    }

    /** Freezes the server. */
    public void freeze(S server) {
        silent.add(server);
        server.freeze();
    }

    /** Resumes a frozen server. */
    public void thaw(S server) {
        server.thaw();
        silent.remove(server);
    }

    /** Restarts a killed server on the same port, without data, as the same member of the cluster. */
    public void restart(S server) {
        server.restart();
        silent.remove(server);
    }

    /** Waits until another server than this one has the slot and serves it, and returns that server. */
    public S awaitFailoverFrom(S old, int slot) {
        Await.until("a replica to take over", () -> !primaryOf(slot).equals(old));
        S promoted = primaryOf(slot);
        Await.until(
                "the new primary to serve its slots",
                () -> promoted.command("ROLE").startsWith("master") && isOk(promoted));
        return promoted;
    }

    /** Waits until all running servers report a healthy cluster and agree on its topology. */
    public void awaitHealthy() {
        Await.until("the cluster to agree", this::isHealthy);
    }

    /** Adds a primary without slots. */
    public S add() {
        S added = introduced();
        awaitHealthy();
        return added;
    }

    /** Adds a replica of this server. */
    public S addReplica(S primary) {
        S added = introduced();
        replicate(added, primary);
        awaitHealthy();
        return added;
    }

    /**
     * Removes a node without slots from the cluster. The node itself is not notified, keeps running, and is closed
     * with the cluster.
     */
    public void remove(S server) {
        for (S other : servers)
            if (!other.equals(server) && !silent.contains(other)) ok(other, "CLUSTER", "FORGET", id(server));
        silent.add(server);
        awaitHealthy();
    }

    /** Kills a primary with consecutive slots, and gives them to a new, empty node: a pod without a volume returns so. */
    public S replace(S primary) {
        NavigableSet<Integer> slots = slotsOf(primary);
        kill(primary);
        awake().forEach(other -> ok(other, "CLUSTER", "FORGET", id(primary)));
        S added = introduced();
        ok(
                added,
                "CLUSTER",
                "ADDSLOTSRANGE",
                slots.first().toString(),
                slots.last().toString());
        awaitHealthy();
        return added;
    }

    /** Migrates a slot and its keys, one by one, while it is in use. */
    public void moveSlot(int slot, S to) {
        S from = primaryOf(slot);
        if (from.equals(to)) return;
        beginMove(slot, to);
        moveKeys(slot, to);
        endMove(slot, from, to);
        // Otherwise the next migrated slot has an epoch that some nodes do not know, and may end up without an owner.
        awaitHealthy();
    }

    /** The view of each running server. */
    public String views() {
        return awake().map(each -> each.port() + " sees\n" + nodes(each)).collect(Collectors.joining("\n"));
    }

    /**
     * Starts the migration of a slot: keys that are missing on the old owner are from now on accessed on the new one.
     */
    public void beginMove(int slot, S to) {
        S from = primaryOf(slot);
        ok(to, "CLUSTER", "SETSLOT", Integer.toString(slot), "IMPORTING", id(from));
        ok(from, "CLUSTER", "SETSLOT", Integer.toString(slot), "MIGRATING", id(to));
    }

    /** Migrates all keys of the slot. */
    public void moveKeys(int slot, S to) {
        S from = primaryOf(slot);
        while (true) {
            String keys = from.command("CLUSTER", "GETKEYSINSLOT", Integer.toString(slot), "100");
            if (keys.isEmpty()) return;
            keys.lines().forEach(key -> moveKey(key, from, to));
        }
    }

    /** Migrates one key of a slot whose migration has started. */
    public void moveKey(String key, S from, S to) {
        String reply = from.command("MIGRATE", to.host(), Integer.toString(to.port()), key, "0", "5000");
        if (!reply.equals("OK") && !reply.equals("NOKEY")) throw new IllegalStateException("MIGRATE: " + reply);
    }

    /** Ends the migration: the slot belongs to the new owner. */
    public void endMove(int slot, S from, S to) {
        List<S> notified = new ArrayList<>(List.of(to, from));
        for (S other : primaries()) if (!other.equals(to) && !other.equals(from)) notified.add(other);
        for (S each : notified) ok(each, "CLUSTER", "SETSLOT", Integer.toString(slot), "NODE", id(to));
    }

    @Override
    public void close() {
        servers.forEach(LocalRedis::close);
    }

    private S launch() {
        try {
            return launchOnce();
        } catch (UncheckedIOException endedAtOnce) {
            // The port for the other servers may have been taken in the meantime.
            return launchOnce();
        }
    }

    private S launchOnce() {
        int bus = Ports.free();
        S server = launcher.start(
                "--cluster-enabled",
                "yes",
                "--cluster-port",
                Integer.toString(bus),
                "--cluster-node-timeout",
                Long.toString(NODE_TIMEOUT.toMillis()),
                // A primary stays a primary after its last slot was migrated.
                "--cluster-allow-replica-migration",
                "no");
        busPorts.put(server, bus);
        ids.put(server, server.command("CLUSTER", "MYID"));
        servers.add(server);
        return server;
    }

    private S introduced() {
        S added = launch();
        meetEarlier(added);
        awaitAcquainted();
        return added;
    }

    private void meetEarlier(S later) {
        servers.subList(0, servers.indexOf(later)).stream()
                .filter(not(silent::contains))
                .forEach(earlier -> ok(
                        later,
                        "CLUSTER",
                        "MEET",
                        earlier.host(),
                        Integer.toString(earlier.port()),
                        String.valueOf(busPorts.get(earlier))));
    }

    private void replicate(S replica, S primary) {
        ok(replica, "CLUSTER", "REPLICATE", id(primary));
    }

    private void awaitAcquainted() {
        Await.until("the cluster's servers to find each other", () -> awake().allMatch(this::knowsAll));
    }

    private boolean knowsAll(S server) {
        String nodes = nodes(server);
        return !nodes.contains("handshake") && awake().allMatch(other -> nodes.contains(id(other)));
    }

    private boolean isHealthy() {
        Set<String> views = new HashSet<>();
        for (S each : awake().toList()) {
            if (!isOk(each) || !knowsAll(each)) return false;
            String role = each.command("ROLE");
            if (role.startsWith("slave") && !role.contains("connected")) return false;
            views.add(parse(nodes(each)).stream().map(Member::owned).sorted().collect(Collectors.joining(" ")));
        }
        return views.size() == 1;
    }

    private static boolean isOk(LocalRedis server) {
        return server.command("CLUSTER", "INFO").contains("cluster_state:ok");
    }

    private static String nodes(LocalRedis server) {
        return server.command("CLUSTER", "NODES");
    }

    private Stream<S> awake() {
        return servers.stream().filter(not(silent::contains));
    }

    private S witness() {
        return awake().findFirst().orElseThrow();
    }

    private List<Member> members() {
        return parse(nodes(witness()));
    }

    private S server(int port) {
        return servers.stream().filter(each -> each.port() == port).findFirst().orElseThrow();
    }

    private String id(S server) {
        return String.valueOf(ids.get(server));
    }

    private static void ok(LocalRedis server, String... words) {
        String reply = server.command(words);
        if (!reply.equals("OK")) throw new IllegalStateException(String.join(" ", words) + ": " + reply);
    }

    private static List<Member> parse(String nodes) {
        return nodes.lines().map(Member::of).filter(each -> !each.gone).toList();
    }

    /** A line of CLUSTER NODES. */
    private record Member(
            int port, boolean primary, boolean gone, String primaryId, String epoch, NavigableSet<Integer> slots) {

        static Member of(String line) {
            String[] fields = line.split(" ", -1);
            List<String> flags = List.of(fields[2].split(","));
            NavigableSet<Integer> slots = new TreeSet<>();
            for (int i = 8; i < fields.length; i++) {
                if (fields[i].startsWith("[")) continue; // a slot whose migration has started
                String[] range = fields[i].split("-", -1);
                for (int slot = Integer.parseInt(range[0]); slot <= Integer.parseInt(range[range.length - 1]); slot++)
                    slots.add(slot);
            }
            int port = Integer.parseInt(fields[1].substring(fields[1].lastIndexOf(':') + 1, fields[1].indexOf('@')));
            boolean gone = flags.contains("fail") || flags.contains("noaddr") || flags.contains("handshake");
            return new Member(port, flags.contains("master"), gone, fields[3], fields[6], slots);
        }

        String owned() {
            return port + ":" + primary + ":" + (slots.isEmpty() ? "" : epoch + ":" + slots.hashCode());
        }
    }
}
