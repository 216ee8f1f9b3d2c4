package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.KnownServers;
import dev.holdfast.lock.internal.KnownServers.Server;
import dev.holdfast.lock.redis.ServerReport.Writes;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.internal.ErrorReply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Looks for a change of server where no request does. After a failure the next request or probe identifies it. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // the callbacks handle both outcomes
final class ServerProbes {

    private static final Script PROBE = CheckedScripts.load("server_probe.lua");

    private final RedisLeaseStore store;
    private final KnownServers servers;
    private volatile boolean hasReply;

    /** Whether only a request with keys can show that a server accepts writes, so that probing it again is useless. */
    private volatile boolean isInconclusive;

    ServerProbes(RedisLeaseStore store, KnownServers servers) {
        this.store = store;
        this.servers = servers;
    }

    /** Has every primary report, also a known one: its slots may have changed. */
    void survey() {
        probeAll(servers.snapshot(), "");
    }

    void probeAll() {
        Map<String, Server> known = servers.snapshot();
        StringBuilder listed = new StringBuilder();
        for (Server server : known.values())
            if (server.isServing() || isInconclusive)
                listed.append(server.identity().id()).append("=0 ");
        probeAll(known, listed.toString());
    }

    private void probeAll(Map<String, Server> known, String listed) {
        CompletableFuture<?>[] replies = store.nodes().stream()
                .map(node -> probe(node, known, listed))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(replies).whenComplete((done, failure) -> servers.surveyed());
    }

    private CompletableFuture<?> probe(RedisTransport node, Map<String, Server> known, String listed) {
        return Futures.ask(() -> store.runAt(node, PROBE, List.of(listed))).whenComplete((reply, failure) -> {
            if (failure == null) record(reply, known);
            // Later an unknown error is more likely a proxy's word for an outage.
            else if (!hasReply && ErrorReply.rejectsCommand(failure))
                servers.disable("Redis refuses the script without keys that identifies it, as ElastiCache Serverless does");
        });
    }

    private void record(List<String> reply, Map<String, Server> sentWith) {
        hasReply = true;
        ServerReport report = ServerReport.of(reply);
        if (report == null || report.isEmptyNode()) return;
        // From 7.0 on, a server that refuses writes also refuses the probe.
        Writes writes = report.writes() == Writes.LIMITED && store.server().shebang() ? Writes.YES : report.writes();
        isInconclusive = writes == Writes.LIMITED || writes == Writes.HIDDEN;
        servers.found(report.identity(), report.shard(), writes == Writes.YES, sentWith);
    }
}
