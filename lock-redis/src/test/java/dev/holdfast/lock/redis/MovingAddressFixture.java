package dev.holdfast.lock.redis;

import dev.holdfast.lock.Locks;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.redis.testing.SecurityPage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Two servers behind one address, which leads to the first. */
abstract class MovingAddressFixture extends GraceFixture {

    final RedisServer first = opened(RedisServer.start("--repl-diskless-sync-delay", "0"));
    final RedisServer second = opened(RedisServer.start("--repl-diskless-sync-delay", "0"));
    final FaultProxy endpoint = opened(new FaultProxy(first));

    RedisTransport connect() {
        return ClientLibrary.chosen().connect(endpoint.uri());
    }

    Locks client() {
        return client(connect());
    }

    Locks withoutGrace(RedisServer server) {
        return opened(Locks.builder(
                        opened(RedisLeaseStore.owning(ClientLibrary.chosen().connect(server.uri()))))
                .gracePeriod(Duration.ZERO)
                .build());
    }

    String restrictedUri(String info) {
        for (RedisServer server : List.of(first, second)) {
            SecurityPage.allow(server, "app", "secret", List.of("locks", "semaphores", "read/write locks"));
            server.command("ACL", "SETUSER", "app", info);
        }
        return endpoint.uri().replace("//", "//app:secret@");
    }

    void moveTo(RedisServer server) {
        endpoint.moveTo(server);
        endpoint.cut(FaultProxy.Cut.RST);
    }

    static void promoteCopy(RedisServer primary, RedisServer replica) {
        replica.command("REPLICAOF", primary.host(), Integer.toString(primary.port()));
        until(() -> replica.command("INFO", "replication").contains("master_link_status:up"));
        replica.command("REPLICAOF", "NO", "ONE");
    }

    int holders(String semaphore) {
        return Integer.parseInt(second.command("ZCARD", Keys.of(semaphore, "permits")));
    }

    Duration ttl(String name) {
        return Duration.ofMillis(Long.parseLong(second.command("PTTL", Keys.of(name, "lock"))));
    }

    /** A proxy that changes its server without a reconnect, and can delay commands. */
    final class Switch extends ForwardingTransport {

        private final RedisTransport other = opened(ClientLibrary.chosen().connect(second.uri()));
        volatile boolean isMoved;

        private final Map<String, CompletableFuture<Boolean>> delays = new ConcurrentHashMap<>();

        Switch() {
            super(connect());
        }

        /** Begins at this server, and does not notice when the address moves. */
        Switch(RedisServer server) {
            super(ClientLibrary.chosen().connect(server.uri()));
        }

        /** The next run of this script waits until the result is completed. */
        CompletableFuture<Boolean> delayNext(String script) {
            return delays.computeIfAbsent(script, absent -> new CompletableFuture<>());
        }

        @Override
        protected RedisTransport node(RedisTransport node) {
            return this;
        }

        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            boolean isDryRun = script.toString().endsWith("_reclaim.lua") && !script.isRenewal();
            CompletableFuture<Boolean> delay = isDryRun ? null : delays.remove(script.toString());
            return delay != null ? delay.thenCompose(open -> eval(script, keys, args)) : eval(script, keys, args);
        }

        @Override
        public CompletionStage<List<String>> eval(Script script, List<String> keys, List<String> args) {
            return isMoved ? other.eval(script, keys, args) : super.eval(script, keys, args);
        }
    }
}
