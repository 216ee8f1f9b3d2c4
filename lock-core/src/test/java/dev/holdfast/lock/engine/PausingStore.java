package dev.holdfast.lock.engine;

import dev.holdfast.lock.internal.grace.GracePolicy;
import dev.holdfast.lock.internal.grace.KnownServers;
import dev.holdfast.lock.internal.grace.KnownServers.History;
import dev.holdfast.lock.internal.grace.KnownServers.Identity;
import dev.holdfast.lock.internal.grace.KnownServers.Server;
import dev.holdfast.lock.internal.grace.ReclaimingStore;
import dev.holdfast.lock.internal.grace.Shard;
import dev.holdfast.lock.spi.GrantListener;
import dev.holdfast.lock.spi.LeaseInspector;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.spi.OwnerId;
import dev.holdfast.lock.spi.Permits;
import dev.holdfast.lock.spi.Reply;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A store whose promotions lose nothing. An acquisition or conversion takes {@link #LATENCY}, and is refused during the wait. */
final class PausingStore implements ReclaimingStore {

    static final Duration LATENCY = Duration.ofMillis(2);

    /** The next acquisitions fail with these, one each, if they are not refused. */
    final Queue<RuntimeException> failures = new ArrayDeque<>();

    /** The number of acquisitions and conversions, including the refused ones. */
    int requests;

    int renewals;

    private final LeaseStore data;
    private final TimeSource time;
    private final KnownServers servers;
    private int primary;

    PausingStore(LeaseStore data, GracePolicy policy, TimeSource time) {
        this.data = data;
        this.time = time;
        this.servers = new KnownServers(policy, time);
        identify();
    }

    /** Promotes a replica, which the client finds at once. */
    void promote() {
        promoteUnnoticed();
        identify();
    }

    /** Promotes a replica, which the client finds with its next acquisition or conversion. */
    void promoteUnnoticed() {
        primary++;
    }

    private Server identify() {
        String id = "s" + primary;
        Identity identity = new Identity(id, id, "", History.REPLICA, Duration.ofHours(1), true);
        servers.found(identity, Shard.NONE, true, servers.snapshot());
        return servers.snapshot().get("");
    }

    private <T> CompletionStage<T> checked(Supplier<CompletionStage<T>> request) {
        requests++;
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        time.schedule(LATENCY.toNanos(), () -> arrival.complete(null));
        return arrival.thenCompose(arrived -> {
            Server server = identify();
            if (servers.remaining(server) > 0)
                throw servers.refusal(server.identity().id());
            return failures.isEmpty() ? request.get() : CompletableFuture.failedFuture(failures.remove());
        });
    }

    @Override
    public CompletionStage<Reply> acquire(String name, OwnerId owner, Duration lease, boolean queue) {
        return checked(() -> data.acquire(name, owner, lease, queue));
    }

    @Override
    public CompletionStage<List<Long>> acquireAll(List<String> names, List<OwnerId> owners, Duration lease) {
        return checked(() -> data.acquireAll(names, owners, lease));
    }

    @Override
    public CompletionStage<Reply> yield(String name, OwnerId owner, OwnerId next, Duration lease) {
        return checked(() -> data.yield(name, owner, next, lease));
    }

    @Override
    public CompletionStage<Reply> yield(String name, OwnerId owner, OwnerId next, Duration lease, Duration waited) {
        return checked(() -> data.yield(name, owner, next, lease, waited));
    }

    @Override
    public CompletionStage<Reply> convert(String name, OwnerId owner, OwnerId next, Duration lease) {
        return checked(() -> data.convert(name, owner, next, lease));
    }

    @Override
    public KnownServers servers() {
        return servers;
    }

    @Override
    public LeaseStore unchecked() {
        return data;
    }

    @Override
    public List<CompletionStage<Outcome>> reclaimAll(List<Reclaim> reclaims) {
        return reclaims.stream()
                .<CompletionStage<Outcome>>map(each -> CompletableFuture.completedFuture(Outcome.LOST))
                .toList();
    }

    @Override
    public void survey() {
        servers.surveyed();
    }

    @Override
    public boolean probe(Holdings held) {
        return false;
    }

    /** For tests that report cluster nodes to the known servers. */
    @Override
    public int slotOf(String name) {
        return name.length();
    }

    @Override
    public CompletionStage<Boolean> renew(String name, OwnerId owner, Duration lease) {
        renewals++;
        return data.renew(name, owner, lease);
    }

    @Override
    public CompletionStage<Boolean> leave(String name, OwnerId owner) {
        return data.leave(name, owner);
    }

    @Override
    public CompletionStage<Boolean> leaveAfter(String name, OwnerId owner, Duration delay) {
        return data.leaveAfter(name, owner, delay);
    }

    @Override
    public CompletionStage<Boolean> raise(String name, OwnerId owner, long grant) {
        return data.raise(name, owner, grant);
    }

    @Override
    public CompletionStage<Void> resize(String name, int size) {
        return data.resize(name, size);
    }

    @Override
    public CompletionStage<Permits> permits(String name, int size) {
        return data.permits(name, size);
    }

    @Override
    public Subscription subscribe(String client, GrantListener listener) {
        return data.subscribe(client, listener);
    }

    @Override
    public LeaseInspector inspector() {
        return data.inspector();
    }

    @Override
    public void close() {}
}
