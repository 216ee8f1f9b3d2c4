package dev.holdfast.lock.simulation;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.MultiLease;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.election.ElectionAccess;
import dev.holdfast.lock.election.LeaderElection;
import dev.holdfast.lock.election.LeaderListener;
import dev.holdfast.lock.internal.Failures;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.lock.testing.ClientClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One JVM of a {@link GraceSimulation}: the real engine with a grace period, and its callers. */
@SuppressWarnings("FutureReturnValueIgnored") // a caller that fails never finishes, which fails the run
final class GraceClient {

    final ClientClock clock;
    final GraceLink link;

    private final GraceSimulation run;
    private final String id;
    private final Locks locks;
    private long excusedUntil;
    private long pausesUntil;
    private long foundServerAt;
    private int callers;

    GraceClient(GraceSimulation run, String id) {
        this.run = run;
        this.id = id;
        clock = new ClientClock(run.time);
        link = new GraceLink(run, this);
        locks = EngineAccess.withClientId(Locks.builder(new GraceStore(run, this)), id, run.random::nextLong)
                .gracePeriod(GraceSimulation.PERIOD)
                .time(clock)
                .callbacks(Runnable::run)
                .build();
        callers = 1 + run.random.nextInt(2);
        for (int i = 0; i < callers; i++) next();
    }

    void after(long millis, Runnable task) {
        run.after(millis, () -> clock.deliver(task));
    }

    /** For so long the promise does not cover this client. */
    void excuseFor(long millis) {
        excusedUntil = Math.max(excusedUntil, run.now() + millis * 1_000_000);
    }

    boolean isExcused() {
        return run.now() < excusedUntil;
    }

    /** If a renewal is refused soon, the process stalls before the reclaim, until its leases have expired. */
    void pauseBeforeReclaim() {
        pausesUntil = run.now() + GraceSimulation.PERIOD.toNanos();
    }

    void renewalRefused() {
        if (run.now() >= pausesUntil) return;
        pausesUntil = 0;
        run.record(GraceEvent.PAUSE_BEFORE_RECLAIM);
        excuseFor(GraceSimulation.LEASE.toMillis() + 2000);
        run.after(0, clock::stall);
        run.after(GraceSimulation.LEASE.toMillis(), clock::resume);
    }

    void foundServer() {
        foundServerAt = run.now();
    }

    /** Without a reconnect, a client that holds nothing notices a new server only with its next request. */
    boolean hasKnownServerFor(long millis) {
        long known = (run.now() - foundServerAt) / 1_000_000;
        return known > millis && known < run.millisSinceFailover();
    }

    boolean isIdle() {
        return callers == 0 && EngineAccess.names(locks) == 0;
    }

    private void next() {
        if (run.isOver()) callers--;
        else after(someMillis() / 2, this::call);
    }

    private int someMillis() {
        return run.random.nextInt(run.random.nextInt(5) == 0 ? 16_000 : run.random.nextBoolean() ? 1000 : 10);
    }

    private void call() {
        int which = run.random.nextInt(2);
        String name = "name" + which;
        LeaseOptions options = LeaseOptions.defaults().withDuration(GraceSimulation.LEASE);
        Duration wait = Duration.ofMillis(someMillis());
        switch (run.workload) {
            case LOCKS -> use(locks.lock(name, options).tryAcquireAsync(wait));
            case RETAINED_LOCKS ->
                use(locks.lock(name, options.withRetention(Duration.ofSeconds(5)))
                        .tryAcquireAsync(wait));
            case MULTI_LOCKS ->
                use(locks.all(name, "name" + (which + 1)).withOptions(options).tryAcquireAsync(wait));
            case PERMITS ->
                use(locks.semaphore("permits", GraceSimulation.PERMITS)
                        .withOptions(options)
                        .tryAcquireAsync(1 + which, wait));
            case LEADERSHIPS -> new Candidate(name, options).election.campaign();
        }
    }

    private <L extends Lease> void use(CompletionStage<Optional<L>> call) {
        call.whenComplete((lease, failure) -> {
            if (failure != null && !Failures.isTransient(Futures.cause(failure))) run.fail(this + " got " + failure);
            if (failure == null && lease.isPresent()) hold(lease.get());
            else next();
        });
    }

    private void hold(Lease lease) {
        for (Lease part : lease instanceof MultiLease all ? all.leases() : List.of(lease)) {
            if (part instanceof LockLease lock)
                run.checker.locked(this, lock.name(), lock.fencingToken(), lock::isHeld);
            else run.checker.tookPermits(this, (PermitLease) part);
        }
        CompletableFuture<LossCause> lost = lease.whenLost().toCompletableFuture();
        lost.thenAccept(cause -> run.checker.lost(this, cause));
        after(
                someMillis(),
                () -> lease.releaseAsync().thenAccept(outcome -> {
                    if (outcome != ReleaseOutcome.RELEASED && !lost.isDone()) run.checker.lost(this, outcome);
                    next();
                }));
    }

    /** Leads once, and resigns. */
    private final class Candidate implements LeaderListener {

        private final String name;
        private final LeaderElection election;
        private boolean hasLed;
        private long term;

        Candidate(String name, LeaseOptions options) {
            this.name = name;
            election = ElectionAccess.withSeed(LeaderElection.builder(locks.lock(name, options)), run.random.nextLong())
                    .time(clock)
                    .callbacks(Runnable::run)
                    .listener(this)
                    .build();
        }

        @Override
        public void onElected(long epoch) {
            term = epoch;
            run.checker.locked(GraceClient.this, name, epoch, () -> term == epoch && election.isLeader());
            if (!hasLed) after(someMillis(), () -> election.resignAsync().thenRun(GraceClient.this::next));
            hasLed = true;
        }

        @Override
        public void onLost(long epoch, Optional<LossCause> cause) {
            cause.ifPresent(why -> run.checker.lost(GraceClient.this, why));
        }
    }

    @Override
    public String toString() {
        return id;
    }
}
