package dev.holdfast.lock.simulation;

import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.GracePolicy;
import dev.holdfast.lock.internal.GraceWait;
import dev.holdfast.lock.internal.KnownServers;
import dev.holdfast.lock.internal.KnownServers.Identity;
import dev.holdfast.lock.internal.KnownServers.Server;
import dev.holdfast.lock.internal.ReclaimingStore;
import dev.holdfast.lock.internal.Shard;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.LeaseInspector;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Permits;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.lock.spi.Subscription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One client's view of the {@link ForgetfulServer}. It uses the real {@link KnownServers} as the Redis store does. */
final class GraceStore implements ReclaimingStore {

    /** The result is null if the server check has stopped the command. */
    private record Checked<T>(T result, Identity server) {
        @Override
        public String toString() {
            return (result == null ? "stopped" : result) + " at " + server.id();
        }
    }

    private final GraceSimulation run;
    private final GraceClient client;
    private final ForgetfulServer server;
    private final KnownServers servers;

    /** Until when each owner may rely on its lease, by the replies that this client has received. */
    private final Map<OwnerId, Long> deadlines = new HashMap<>();

    GraceStore(GraceSimulation run, GraceClient client) {
        this.run = run;
        this.client = client;
        this.server = run.server;
        this.servers = new KnownServers(GracePolicy.explicit(GraceSimulation.PERIOD), client.clock);
    }

    private <T> CompletableFuture<T> checked(String what, boolean mayGrant, IntFunction<T> inEpoch) {
        Map<String, Server> snapshot = servers.snapshot();
        Server known = snapshot.get("");
        if (mayGrant && known != null && servers.remaining(known) > 0) {
            run.record(GraceEvent.WAIT);
            return CompletableFuture.failedFuture(
                    servers.refusal(known.identity().id()));
        }
        return client.link
                .send(what, () -> {
                    boolean isKnown = known != null
                            && known.identity().id().equals(server.identity().id());
                    return new Checked<T>(isKnown ? inEpoch.apply(known.epoch()) : null, server.identity());
                })
                .thenApply(reply -> {
                    if (reply.result != null) return reply.result;
                    if (servers.found(reply.server, Shard.NONE, true, snapshot)) client.foundServer();
                    if (!servers.isEnabled()) run.fail(client + " has switched its grace period off");
                    throw servers.refusal(reply.server.id());
                });
    }

    /** For a command that does not wait, and is repeated at a server that was unknown. */
    private <T> CompletableFuture<T> upkeep(String what, IntFunction<T> inEpoch) {
        return checked(what, false, inEpoch)
                .exceptionallyCompose(failure -> GraceWait.of(failure) == null
                        ? CompletableFuture.failedFuture(failure)
                        : upkeep(what, inEpoch));
    }

    private <T> CompletableFuture<T> leasing(
            List<OwnerId> owners, Duration lease, Predicate<T> holds, CompletableFuture<T> reply) {
        long end = run.now() + lease.toNanos();
        return reply.thenApply(result -> {
            if (holds.test(result)) owners.forEach(owner -> deadlines.merge(owner, end, Math::max));
            return result;
        });
    }

    @Override
    public KnownServers servers() {
        return servers;
    }

    @Override
    public boolean probe(Stream<Subject> held) {
        survey();
        return true;
    }

    @Override
    public LeaseStore unchecked() {
        throw notModelled();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the next probe repeats a failed one
    public void survey() {
        checked("probe", false, epoch -> true).whenComplete((done, failure) -> servers.surveyed());
    }

    @Override
    public List<CompletionStage<Outcome>> reclaimAll(List<Reclaim> reclaims) {
        return reclaims.stream().map(this::reclaim).toList();
    }

    private CompletionStage<Outcome> reclaim(Reclaim request) {
        if (run.now() >= deadlines.get(request.owner())) run.fail(client + " reclaims an expired lease");
        return leasing(
                List.of(request.owner()),
                request.lease(),
                outcome -> outcome != Outcome.LOST,
                checked(request.toString(), false, epoch -> {
                            // A missing permit at or below the fence is outside the promise.
                            if (request.owner().mode().kind() == Kind.SEMAPHORE
                                    && request.grant() <= server.fence(request.name())) client.excuseFor(100);
                            return server.reclaim(request, epoch);
                        })
                        .whenComplete((outcome, failure) -> {
                            // A release that was never reclaimed reports a loss if it cannot rule one out.
                            if (failure != null && request.lease().isZero()) client.excuseFor(1000);
                        }));
    }

    @Override
    public CompletionStage<Reply> acquire(String name, OwnerId owner, Duration lease, boolean queue) {
        return leasing(
                List.of(owner),
                lease,
                Reply.Granted.class::isInstance,
                checked("acquire " + name + " " + owner, true, epoch -> server.acquire(name, owner, lease, queue)));
    }

    @Override
    public CompletionStage<List<Long>> acquireAll(List<String> names, List<OwnerId> owners, Duration lease) {
        return leasing(
                owners,
                lease,
                grants -> !grants.isEmpty(),
                checked("acquire " + names + " " + owners, true, epoch -> server.acquireAll(names, owners, lease)));
    }

    @Override
    public CompletionStage<Reply> yield(String name, OwnerId owner, OwnerId next, Duration lease) {
        run.checker.releasing(name, owner);
        return leasing(
                List.of(next),
                lease,
                Reply.Granted.class::isInstance,
                checked("yield " + owner + " to " + next, true, epoch -> server.exchange(name, owner, next, lease)));
    }

    @Override
    public CompletionStage<Boolean> renew(String name, OwnerId owner, Duration lease) {
        return leasing(
                        List.of(owner),
                        lease,
                        held -> held,
                        upkeep("renew " + owner, epoch -> server.renew(name, owner, lease)))
                .thenApply(held -> {
                    if (!held) client.renewalRefused();
                    return held;
                });
    }

    @Override
    public CompletionStage<Boolean> leave(String name, OwnerId owner) {
        if (deadlines.containsKey(owner)) run.checker.releasing(name, owner);
        return checked("leave " + owner, true, epoch -> server.leave(name, owner))
                .exceptionallyCompose(failure -> {
                    if (GraceWait.of(failure) == null) return CompletableFuture.failedFuture(failure);
                    run.record(GraceEvent.RELEASE_DURING_WAIT);
                    return upkeep("vacate " + owner, epoch -> server.vacate(name, owner));
                });
    }

    @Override
    public CompletionStage<Boolean> raise(String name, OwnerId owner, long grant) {
        return client.link.send("raise " + owner, () -> server.raise(name, owner, grant));
    }

    @Override
    public boolean tellsHolders() {
        return true;
    }

    @Override
    public Subscription subscribe(String id, GrantListener listener) {
        client.link.subscribe(listener);
        return () -> {};
    }

    @Override
    public CompletionStage<Boolean> leaveAfter(String name, OwnerId owner, Duration delay) {
        throw notModelled();
    }

    @Override
    public CompletionStage<Reply> convert(String name, OwnerId owner, OwnerId next, Duration lease) {
        throw notModelled();
    }

    @Override
    public CompletionStage<Void> resize(String name, int size) {
        throw notModelled();
    }

    @Override
    public CompletionStage<Permits> permits(String name, int size) {
        throw notModelled();
    }

    @Override
    public LeaseInspector inspector() {
        return InMemoryLeaseStore.withoutListeners(run.time).inspector();
    }

    @Override
    public void close() {}

    private UnsupportedOperationException notModelled() {
        run.fail(client + " has sent a command that the model lacks");
        return new UnsupportedOperationException();
    }
}
