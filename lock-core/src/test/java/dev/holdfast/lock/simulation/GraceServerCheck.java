package dev.holdfast.lock.simulation;

import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.internal.grace.GraceWait;
import dev.holdfast.lock.internal.grace.KnownServers;
import dev.holdfast.lock.internal.grace.KnownServers.Identity;
import dev.holdfast.lock.internal.grace.KnownServers.Server;
import dev.holdfast.lock.internal.grace.Shard;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A model of the Redis store's {@code ServerCheck} and {@code ServerProbes} for one client, with the real {@link KnownServers}. */
@SuppressWarnings("FutureReturnValueIgnored") // the next probe repeats a failed one
final class GraceServerCheck {

    private static final int MAX_REPEATS = 3;
    private static final long BETWEEN_DISPELS = 1_000_000_000;

    /** What server_check.lua passes to the script behind it. */
    interface Script<T> {
        T run(int epoch, boolean grantsToWaiters);
    }

    enum Treatment {
        /** Stopped during the wait. */
        ACQUISITION,
        /** Runs during the wait. */
        RELEASE,
        /** Runs during the wait, and is checked even if the client has no doubt. */
        RENEWAL
    }

    /** The result is null if the check has stopped the script. */
    private record Checked<T>(T result, Identity server) {
        @Override
        public String toString() {
            return (result == null ? "stopped" : result) + " at " + server.id();
        }
    }

    final KnownServers servers;

    private final GraceSimulation run;
    private final GraceClient client;
    private long nextDispel;

    GraceServerCheck(GraceSimulation run, GraceClient client) {
        this.run = run;
        this.client = client;
        this.servers = new KnownServers(run.policy, client.clock);
    }

    <T> CompletableFuture<T> send(String what, Treatment treatment, Script<T> script) {
        return send(what, treatment, () -> false, script);
    }

    /** @param skipsCheck evaluated on the server, as the prelude of a release is */
    <T> CompletableFuture<T> send(String what, Treatment treatment, BooleanSupplier skipsCheck, Script<T> script) {
        if (treatment == Treatment.RENEWAL || servers.isInDoubt())
            return observe(repeating(what, treatment == Treatment.ACQUISITION, skipsCheck, script, MAX_REPEATS));
        return observe(client.link.send("unchecked " + what, () -> script.run(0, true)));
    }

    /** For a reclaim: it is always checked, runs during the wait, and is not repeated at an unknown server. */
    <T> CompletableFuture<T> sendOnce(String what, Script<T> script) {
        return checked(what, false, () -> false, script);
    }

    /** A failure raises a doubt, and a reply is the occasion to dispel it. */
    <T> CompletableFuture<T> observe(CompletableFuture<T> reply) {
        if (!run.policy.isDefault()) return reply;
        return reply.whenComplete((result, failure) -> {
            if (failure != null) {
                if (GraceWait.of(failure) == null && Failures.isTransient(Futures.cause(failure))) servers.doubt();
            } else if (servers.isInDoubt() && run.now() >= nextDispel) {
                nextDispel = run.now() + BETWEEN_DISPELS;
                probeAll();
            }
        });
    }

    private <T> CompletableFuture<T> repeating(
            String what, boolean waits, BooleanSupplier skipsCheck, Script<T> script, int repeats) {
        return checked(what, waits, skipsCheck, script).exceptionallyCompose(failure -> {
            GraceWait wait = GraceWait.of(failure);
            return wait != null && (!waits || wait.remaining() == 0) && repeats > 0
                    ? repeating(what, waits, skipsCheck, script, repeats - 1)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private <T> CompletableFuture<T> checked(String what, boolean waits, BooleanSupplier skipsCheck, Script<T> script) {
        Map<String, Server> snapshot = servers.snapshot();
        Server known = snapshot.get("");
        boolean isWaiting = known != null && servers.remaining(known) > 0;
        if (waits && isWaiting) {
            run.record(GraceEvent.WAIT);
            return CompletableFuture.failedFuture(
                    servers.refusal(known.identity().id()));
        }
        return client.link
                .send(what, () -> {
                    Identity server = run.server.identity();
                    if (skipsCheck.getAsBoolean()) return new Checked<T>(script.run(0, true), server);
                    return new Checked<T>(is(known, server) ? script.run(known.epoch(), !isWaiting) : null, server);
                })
                .thenApply(reply -> {
                    if (reply.result != null) return reply.result;
                    if (found(reply.server, snapshot)) probeAll();
                    throw servers.refusal(reply.server.id());
                });
    }

    void probeAll() {
        Runnable allIdentified = servers.beginProbes();
        probe().whenComplete((isIdentified, failure) -> {
            servers.surveyed();
            if (failure == null && isIdentified) allIdentified.run();
            else servers.doubt();
        });
    }

    /** The probe of a holder. With the default policy it dispels no doubt. */
    void probeShard() {
        if (!run.policy.isDefault()) probeAll();
        else
            probe().whenComplete((isIdentified, failure) -> {
                if (failure != null) servers.doubt();
            });
    }

    private CompletableFuture<Boolean> probe() {
        Map<String, Server> snapshot = servers.snapshot();
        return client.link.send("probe", run.server::identity).thenApply(server -> {
            if (is(snapshot.get(""), server)) return true;
            found(server, snapshot);
            return is(servers.snapshot().get(""), server);
        });
    }

    private boolean found(Identity server, Map<String, Server> sentWith) {
        boolean isRecorded = servers.found(server, Shard.NONE, true, sentWith);
        if (!servers.isEnabled()) run.fail(client + " has switched its grace period off");
        if (!isRecorded) return false;
        client.foundServer();
        run.checker.found(client, server, servers.remaining(servers.snapshot().get("")));
        return true;
    }

    private static boolean is(Server known, Identity server) {
        return known != null && known.identity().id().equals(server.id());
    }
}
