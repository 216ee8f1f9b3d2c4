package dev.holdfast.lock.redis;

import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.grace.GracePolicy;
import dev.holdfast.lock.internal.grace.KnownServers.Identity;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.internal.RequestTags;
import dev.holdfast.redis.internal.ScriptAccess;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * An entry in a server's script cache, which shows that clients have been able to reach that server for the default grace period.
 *
 * <p>Redis does not report since when it is reachable: its uptime includes its time as a replica, or behind a readiness probe. A cached
 * script needs no key, slot or further ACL permission. A lost mark only makes the next new client wait.
 */
final class ServerMark {

    private ServerMark() {}

    /** Completes with whether the server has its mark, and never fails. If it has none, this client sets it one period later. */
    @SuppressWarnings("FutureReturnValueIgnored") // if the mark cannot be set, the next client sets it
    static CompletionStage<Boolean> checkOrSet(RedisTransport node, Identity server, TimeSource time) {
        Script mark = of(server);
        return Futures.ask(() -> node.evalsha(mark, List.of(), List.of(RequestTags.next())))
                .handle((reply, failure) -> {
                    if (failure == null) return true;
                    time.schedule(
                            GracePolicy.DEFAULT.period().toNanos(),
                            () -> Futures.ask(() -> node.eval(mark, List.of(), List.of(RequestTags.next()))));
                    return false;
                });
    }

    /** The script names the server's run and promotion, because a replica may inherit scripts, and a former primary keeps its own. */
    private static Script of(Identity server) {
        String name = server.mayBePromoted() ? server.runId() + server.id() : server.runId();
        return ScriptAccess.asProbe(Script.of("server_mark", "return {'" + name + "', ARGV[1]}")
                .allowOom()
                .asUpkeep());
    }
}
