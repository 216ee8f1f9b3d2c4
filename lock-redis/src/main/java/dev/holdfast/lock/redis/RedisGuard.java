package dev.holdfast.lock.redis;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.fence.StaleTokenException;
import dev.holdfast.lock.internal.EngineLease;
import dev.holdfast.lock.spi.Check;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.ScriptRunner;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs commands, or a script, only while a lock in the same Redis is still held. Check and commands are one atomic
 * script, so nothing can happen between them. Needs no key of its own.
 *
 * <pre>{@code
 * try (LockLease lease = locks.lock("invoice:42").acquire()) {
 *     guard.run(lease, List.of(RedisCommand.of("HSET", "{invoice:42}:data", "state", "paid")));
 * }
 * }</pre>
 *
 * <p>The guard refuses if the lease has expired by its own clock, if the lock has no holder, or if the lock has been
 * granted again since. This holds whatever the process believes, and however late the command arrives.
 *
 * <p>Limit: callers of one JVM that pass a lock among themselves are a single holder to the server. So a command
 * without a reply ({@link dev.holdfast.lock.OutcomeUnknownException}) may still run after its lease was released,
 * while the next caller of the same JVM has the lock. Where that matters, use {@link RedisFenceGate#run}, which
 * orders all holds.
 *
 * <p>A lease of a lock with a {@linkplain dev.holdfast.lock.LeaseOptions#withRetention retention} must be given as the lock
 * returned it: a wrapper around it is refused.
 *
 * <p>Accepts leases of a {@link dev.holdfast.lock.DistributedLock} that is stored in this Redis. Other leases are
 * refused, as the server does not know them. Keys, replies and threads are as for {@link RedisFenceGate}.
 */
public final class RedisGuard {

    private static final Script BATCH = Script.load(RedisGuard.class, "work_batch.lua", "guard_run.lua");
    private static final Script SCRIPT =
            Script.load(RedisGuard.class, "work_script.lua", "guard_run.lua").naming(2, 0);

    /**
     * A fencing token consists of the grant's number and, in its last eight bits, the number of the hand-over within
     * the grant.
     */
    private static final int TOKENS_PER_GRANT = 256;

    private final ScriptRunner scripts;

    private RedisGuard(ScriptRunner scripts) {
        this.scripts = scripts;
    }

    /**
     * Creates a guard on a transport to the server that stores the locks. The caller keeps and closes the transport.
     *
     * @param transport the connection to Redis, such as {@code holdfast.transport()}
     * @return the guard
     */
    public static RedisGuard over(RedisTransport transport) {
        return new RedisGuard(new ScriptRunner(Check.notNull("transport", transport)));
    }

    /**
     * Runs the commands one after the other, if the lease is held.
     *
     * @param lease of a lock in the same server
     * @param commands at most 4000; without any this only checks the lease
     * @return the reply to each command, as a flat list of text
     * @throws StaleTokenException if the lease is no longer held; nothing was executed. It contains the smallest token
     *     that the lock's current or last holder may have, or the lease's own token if no later holder is known
     * @throws RedisCommandException if a command failed; the commands before it were executed, those after it were not
     * @throws dev.holdfast.lock.BackendUnavailableException if the server is unavailable; nothing was executed
     * @throws dev.holdfast.lock.OutcomeUnknownException if the server did not reply; all commands may have been
     *     executed, or may still be while this JVM holds the lock under this grant
     */
    public List<List<String>> run(LockLease lease, List<RedisCommand> commands) {
        return GuardedCommands.join(runAsync(lease, commands));
    }

    /**
     * As {@link #run(LockLease, List)}, without blocking.
     *
     * @param lease as for {@code run}
     * @param commands as for {@code run}
     * @return a stage that completes with what {@code run} returns
     */
    public CompletionStage<List<List<String>>> runAsync(LockLease lease, List<RedisCommand> commands) {
        return send(lease, GuardedCommands.batch(commands), true);
    }

    /**
     * Runs a script, if the lease is held. The script finds its keys and arguments in {@code KEYS} and {@code ARGV} as
     * if it ran alone. It should check what it can before it writes, because an error undoes nothing.
     *
     * @param lease of a lock in the same server
     * @param script created by {@link Script#of} or {@link Script#load}, and reused by the caller
     * @param keys the script's {@code KEYS}
     * @param args the script's {@code ARGV}
     * @return the script's reply, as a flat list of text
     * @throws StaleTokenException as for a batch
     * @throws RedisCommandException if the script failed; its earlier writes stay
     * @throws dev.holdfast.lock.BackendUnavailableException as for a batch
     * @throws dev.holdfast.lock.OutcomeUnknownException as for a batch
     */
    public List<String> run(LockLease lease, Script script, List<String> keys, List<String> args) {
        return GuardedCommands.join(runAsync(lease, script, keys, args));
    }

    /**
     * As {@link #run(LockLease, Script, List, List)}, without blocking.
     *
     * @param lease as for {@code run}
     * @param script as for {@code run}
     * @param keys as for {@code run}
     * @param args as for {@code run}
     * @return a stage that completes with what {@code run} returns
     */
    public CompletionStage<List<String>> runAsync(
            LockLease lease, Script script, List<String> keys, List<String> args) {
        return send(lease, GuardedCommands.script(script, keys, args), true);
    }

    private <T> CompletionStage<T> send(LockLease lease, GuardedCommands<T> commands, boolean mayReclaim) {
        String name = Check.notNull("lease", lease).name();
        long token = lease.fencingToken();
        if (!lease.isHeld()) return CompletableFuture.failedFuture(new StaleTokenException(name, token, token));
        long grant = token / TOKENS_PER_GRANT;
        String proof = proof(lease, grant);
        return scripts.run(
                        commands.behind(BATCH, SCRIPT),
                        commands.keys(Keys.of(name, "lock"), Keys.of(name, "fence")),
                        List.of(proof, commands.text()))
                .thenCompose(answer -> {
                    if (!answer.get(0).equals("0")) return CompletableFuture.completedFuture(commands.read(answer));
                    // Nothing was executed, and a new owner id may have overtaken the request.
                    if (!proof.equals(proof(lease, grant))) return send(lease, commands, mayReclaim);
                    StaleTokenException stale = stale(name, token, grant, Long.parseLong(answer.get(1)));
                    if (!mayReclaim || !(lease instanceof EngineLease own)) throw stale;
                    return own.reclaim()
                            .thenCompose(held ->
                                    held ? send(lease, commands, false) : CompletableFuture.failedFuture(stale));
                });
    }

    private static String proof(LockLease lease, long grant) {
        Optional<String> digest = lease instanceof EngineLease proven ? proven.ownerDigest() : Optional.empty();
        return digest.map(owner -> "=" + owner).orElseGet(() -> Long.toString(grant));
    }

    private static StaleTokenException stale(String name, long token, long grant, long lastGrant) {
        return new StaleTokenException(
                name, token, lastGrant == grant || lastGrant == 0 ? token : lastGrant * TOKENS_PER_GRANT);
    }
}
