package dev.holdfast.examples.common;

import dev.holdfast.rig.Launcher;
import dev.holdfast.rig.LocalRedis;
import dev.holdfast.rig.Sentinels;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A primary with two replicas, and three Sentinels that put one of these in its place when it is silent for 500 ms. */
public final class SentinelServers implements Servers {

    private final Sentinels<LocalRedis> all = new Sentinels<>("demo");

    /** Starts all of them, and returns when they know each other. */
    public SentinelServers(Launcher<LocalRedis> launcher) {
        all.form(launcher, LocalRedis::startSentinel, Duration.ofMillis(500));
    }

    @Override
    public String name() {
        return "local primary with 2 replicas and 3 Sentinels";
    }

    @Override
    public List<String> uris() {
        return List.of(all.uri());
    }

    @Override
    public List<String> layout() {
        List<String> lines = new ArrayList<>();
        all.servers().stream()
                .filter(LocalRedis::isAlive)
                .forEach(server -> lines.add(server.port() + " " + role(server)));
        lines.add(ports(all.sentinels()) + " Sentinels");
        return lines;
    }

    private static String role(LocalRedis server) {
        try {
            List<String> role = server.command("ROLE").lines().toList();
            return role.get(0).equals("master") ? "primary" : "replica of " + role.get(2);
        } catch (UncheckedIOException silent) {
            return "silent";
        }
    }

    static String ports(List<LocalRedis> servers) {
        return servers.stream().map(server -> Integer.toString(server.port())).collect(Collectors.joining(" "));
    }

    @Override
    public LocalRedis primaryOf(String lock, int choice) {
        return all.primary();
    }

    @Override
    public Optional<LocalRedis> fail(LocalRedis server, boolean killed) {
        if (killed) server.kill();
        else all.freeze(server);
        return Optional.of(all.awaitFailoverFrom(server));
    }

    @Override
    public void recover(LocalRedis server, boolean killed) {
        if (killed) server.restart();
        else all.thaw(server);
        all.awaitHealthy();
    }

    @Override
    public void close() {
        all.close();
    }
}
