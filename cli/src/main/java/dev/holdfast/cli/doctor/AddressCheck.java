package dev.holdfast.cli.doctor;

import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.Endpoint;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds an address that leads to several servers, because a load balancer picks one for each connection. */
final class AddressCheck {

    /** A balancer that picks one of two servers at random goes unnoticed in 1 of 128 runs. */
    private static final int CONNECTIONS = 8;

    private AddressCheck() {}

    /** Returns only a note, because a sharding proxy can look the same. Opens one connection at a time. */
    static Optional<Finding> of(Endpoint endpoint) {
        Set<String> runIds = new HashSet<>();
        try {
            for (int i = 0; i < CONNECTIONS; i++) runIds.add(runId(endpoint));
        } catch (HoldfastException e) {
            // The other checks report a server that refuses connections or INFO.
        }
        if (runIds.size() < 2) return Optional.empty();
        return Optional.of(
                Finding.note(
                        "address",
                        endpoint.address()
                                + " leads to several servers. If more than one is a primary, each grants the same lock",
                        "Use an address that leads only to the primary, or a Sentinel URI. Ignore this behind a proxy that shards by key."));
    }

    private static String runId(Endpoint endpoint) {
        CommandConnection server = Futures.join(endpoint.connect());
        try {
            return ServerInfo.of(Futures.join(server.command(List.of("INFO", "server"))))
                    .get("run_id");
        } finally {
            server.close();
        }
    }
}
