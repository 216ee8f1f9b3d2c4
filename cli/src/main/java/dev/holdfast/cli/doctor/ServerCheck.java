package dev.holdfast.cli.doctor;

import dev.holdfast.cli.text.Durations;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.ServerTraits;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.Redirection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** All checks of one server. */
final class ServerCheck {

    private static final int PINGS = 11;
    private static final Duration SLOW = Duration.ofMillis(100);
    private static final Duration CLOCKS_APART = Duration.ofSeconds(1);

    private final Address address;
    private final CommandConnection server;
    private final InstantSource clock;
    private final @Nullable String user;
    private final String keyPrefix;
    private final List<Finding> findings = new ArrayList<>();

    /**
     * Prepares to check one server.
     *
     * @param user whose rights to check; null for the one that is connected
     * @param keyPrefix the namespace and a colon; empty if there is no namespace
     */
    ServerCheck(
            Address address, CommandConnection server, InstantSource clock, @Nullable String user, String keyPrefix) {
        this.address = address;
        this.server = server;
        this.clock = clock;
        this.user = user;
        this.keyPrefix = keyPrefix;
    }

    List<Finding> run() {
        try {
            roundTrip();
        } catch (HoldfastException e) {
            return List.of(Refusal.explain(address, String.valueOf(e.getMessage())));
        }
        checkClock();
        ServerInfo info = info();
        if (info.fields().isEmpty()) {
            findings.add(Finding.note(
                    "info",
                    address + " does not let this user see its settings: it may evict locks, or forget them",
                    "ACL SETUSER " + Objects.requireNonNullElse(name(), "NAME") + " +info"));
        } else {
            version(info);
            role(info);
            eviction(info);
            // A quorum member needs no persistence.
            quorum(info).ifPresentOrElse(findings::add, () -> persistence(info));
        }
        rights();
        return findings;
    }

    private List<String> ask(String... words) {
        return Futures.join(server.command(List.of(words)));
    }

    private void roundTrip() {
        List<Long> nanos = new ArrayList<>();
        for (int i = 0; i < PINGS; i++) {
            long start = System.nanoTime();
            ask("PING");
            nanos.add(System.nanoTime() - start);
        }
        nanos.sort(null);
        Duration median = Duration.ofNanos(nanos.get(PINGS / 2));
        String text = String.format(Locale.ROOT, "%s answers in %.1f ms", address, median.toNanos() / 1e6);
        findings.add(
                median.compareTo(SLOW) < 0
                        ? Finding.ok("reachable", text)
                        : Finding.note(
                                "reachable",
                                text,
                                "Each acquisition takes at least that long. Is the server far away, busy or swapping?"));
    }

    private void checkClock() {
        Instant before = clock.instant();
        List<String> time;
        try {
            time = ask("TIME");
        } catch (HoldfastException e) {
            return;
        }
        Instant after = clock.instant();
        Instant there = Instant.ofEpochSecond(Long.parseLong(time.get(0)), Long.parseLong(time.get(1)) * 1000);
        Duration ahead = there.isAfter(after)
                ? Duration.between(after, there)
                : there.isBefore(before) ? Duration.between(there, before) : Duration.ZERO;
        if (ahead.compareTo(CLOCKS_APART) < 0) {
            findings.add(Finding.ok("clock", "its clock agrees with the one of this host"));
            return;
        }
        findings.add(Finding.problem(
                "clock",
                "its clock is " + Durations.text(ahead) + (there.isAfter(after) ? " ahead of" : " behind")
                        + " the one of this host",
                "Let chronyd or ntpd set both, slowly: a step of the server's clock ends leases early."));
    }

    private ServerInfo info() {
        try {
            return ServerInfo.of(ask("INFO"));
        } catch (HoldfastException e) {
            return new ServerInfo(Map.of());
        }
    }

    private void version(ServerInfo info) {
        String valkey = info.get("valkey_version");
        String version = valkey.isEmpty() ? info.get("redis_version") : valkey;
        String text = (valkey.isEmpty() ? "Redis " : "Valkey ") + version;
        findings.add(
                new ServerTraits(version, false, false).isOlderThan(6, 2)
                        ? Finding.problem("version", text + " is too old", "Holdfast needs Redis 6.2 or Valkey 7.2.")
                        : Finding.ok("version", text));
    }

    private void role(ServerInfo info) {
        if (info.get("role").equals("slave")) {
            findings.add(Finding.problem(
                    "role",
                    "it is a replica of " + info.get("master_host") + ":" + info.get("master_port")
                            + ", and takes no writes",
                    "Give the address of the primary, or of the Sentinels: redis-sentinel://host1,host2/0#name"));
            return;
        }
        String replicas = info.get("connected_slaves");
        findings.add(Finding.ok(
                "role", "it is a primary with " + replicas + (replicas.equals("1") ? " replica" : " replicas")));
        if (!replicas.equals("0") && info.get("min_slaves_good_slaves").isEmpty())
            findings.add(Finding.note(
                    "replicas",
                    "a primary that is cut off from its replicas goes on granting locks",
                    "CONFIG SET min-replicas-to-write 1 stops it."));
    }

    /** What CONFIG says; empty if this user, or the service, does not allow it. */
    private String setting(String name) {
        try {
            List<String> reply = ask("CONFIG", "GET", name);
            return reply.size() < 2 ? "" : reply.get(1);
        } catch (HoldfastException e) {
            return "";
        }
    }

    /** How to change a setting: services have a place of their own for that. */
    private String change(String name, String value) {
        return setting(name).isEmpty()
                ? "Set " + name + " to " + value + " where the service or its administrator does: docs/hosted.md."
                : "CONFIG SET " + name + " " + value + ", and CONFIG REWRITE.";
    }

    private void eviction(ServerInfo info) {
        String policy = info.get("maxmemory_policy");
        if (policy.isEmpty()) policy = setting("maxmemory-policy");
        if (policy.equals("noeviction")) {
            findings.add(Finding.ok("eviction", "it never evicts a lock"));
            return;
        }
        findings.add(Finding.problem(
                "eviction",
                policy.isEmpty()
                        ? "it does not say whether it evicts keys when its memory is full, live locks among them"
                        : "it evicts keys when its memory is full, live locks among them: maxmemory-policy is "
                                + policy,
                change("maxmemory-policy", "noeviction") + " A cache belongs on a server of its own."));
    }

    private Optional<Finding> quorum(ServerInfo info) {
        try {
            String standing = String.join("", ask("GET", keyPrefix + QuorumCheck.KEY));
            List<String> time = ask("TIME");
            long micros = Long.parseLong(time.get(0)) * 1_000_000 + Long.parseLong(time.get(1));
            return QuorumCheck.of(standing, info.get("run_id"), micros);
        } catch (HoldfastException | Redirection e) {
            // A cluster node is no member, and a user without access to the key is no client of a quorum.
            return Optional.empty();
        }
    }

    private void persistence(ServerInfo info) {
        String enabled = info.get("aof_enabled");
        if (enabled.isEmpty())
            findings.add(Finding.note(
                    "persistence",
                    "it does not say whether it keeps the locks over a restart",
                    "Look at the persistence of the service: docs/hosted.md."));
        else if (enabled.equals("0"))
            findings.add(Finding.problem(
                    "persistence",
                    "after a restart it has forgotten the locks that others still hold: appendonly is off",
                    change("appendonly", "yes")));
        else if (info.get("aof_last_write_status").equals("err")
                || info.get("rdb_last_bgsave_status").equals("err"))
            findings.add(Finding.problem(
                    "persistence", "it cannot save its data", "Is the disk full, or the directory not writable?"));
        else findings.add(Finding.ok("persistence", "it keeps the locks over a restart"));
    }

    /** The user whose rights matter; null if the server does not tell who is connected. */
    private @Nullable String name() {
        if (user != null) return user;
        try {
            return ask("ACL", "WHOAMI").get(0);
        } catch (HoldfastException e) {
            return null;
        }
    }

    private void rights() {
        String name = name();
        if (name == null) {
            findings.add(
                    Finding.note(
                            "rights",
                            "the rights of this user cannot be seen: the server refuses ACL",
                            "As an administrator: holdfast doctor --user NAME. A service that has no users of yours needs none."));
            return;
        }
        try {
            ask("ACL", "DRYRUN", name, "PING");
        } catch (HoldfastException e) {
            findings.add(Finding.note(
                    "rights",
                    "the rights of " + name + " were not checked: " + e.getMessage(),
                    "As an administrator: holdfast doctor --user " + name + ". Needs Redis 7."));
            return;
        }
        Map<String, List<String>> missing = new Rights(server, name).missing();
        missing.forEach((feature, rules) -> findings.add(Finding.problem(
                "rights",
                name + " lacks rights for " + feature,
                "ACL SETUSER " + name + " " + String.join(" ", rules))));
        if (missing.isEmpty()) findings.add(Finding.ok("rights", name + " may use locks and counters"));
    }
}
