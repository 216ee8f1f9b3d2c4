package dev.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LeaseOptions;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.engine.Claims;
import dev.holdfast.lock.engine.Leftovers;
import dev.holdfast.lock.testing.ClientClock;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.TestSeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** The base of all contracts: opens a fixture for each test, closes its clients afterwards, and ends its threads. */
@Timeout(120)
public abstract class Contract implements Binding {

    /** A {@link #realTimeClaim} for tests of the order: a waiter that stalls must not miss its turn. */
    protected static final Duration LONG_CLAIM = Duration.ofSeconds(1);

    private final List<Peer> peers = new ArrayList<>();
    private final List<Call<?>> calls = new ArrayList<>();

    /** A name that no other test uses. */
    protected final String name = "contract-" + TestSeed.uniqueName();

    protected LockFixture fixture;

    /** The shortest claim of clients in real time: see {@link Claims}. */
    protected Duration realTimeClaim = Duration.ofMillis(200);

    @BeforeEach
    void openFixture() throws Exception {
        fixture = open();
    }

    @AfterEach
    void closeEverything() {
        // If the fixture could not be opened, the test was aborted, and must be reported as such.
        if (fixture == null) return;
        for (Call<?> call : calls) call.thread().interrupt();
        for (Peer peer : peers) {
            peer.wire().fault(FaultyStore.Fault.NONE);
            peer.clock().resume();
            peer.wire().letGo();
        }
        try {
            for (Peer peer : peers) call(() -> close(peer));
            fixture.eventually("clients and threads end", () -> calls.stream().allMatch(Call::isDone));
        } finally {
            fixture.close();
        }
    }

    private static boolean close(Peer peer) {
        Leftovers.releaseAndClose(peer.locks());
        return true;
    }

    /** Opens another client. */
    protected Peer peer() {
        return peer(builder -> builder);
    }

    /** Opens another client with other settings. */
    protected Peer peer(UnaryOperator<Locks.Builder> settings) {
        FaultyStore wire = new FaultyStore(fixture.store());
        ClientClock clock = new ClientClock(fixture.time());
        Peer peer = new Peer(settings.apply(fixture.client(wire).time(clock)).build(), wire, clock, subject());
        if (!isVirtual()) Claims.atLeast(realTimeClaim, peer.locks());
        peers.add(peer);
        return peer;
    }

    /** Runs {@code body} in a thread of its own. */
    protected <T> Call<T> call(Callable<T> body) {
        Call<T> call = new Call<>(fixture, body);
        calls.add(call);
        return call;
    }

    /** Options with automatic renewal and the fixture's lease. */
    protected LeaseOptions renewed() {
        return LeaseOptions.defaults().withDuration(fixture.lease());
    }

    /** Options with manual renewal and the fixture's lease. */
    protected LeaseOptions manual() {
        return renewed().withRenewal(LeaseOptions.Renewal.MANUAL);
    }

    /**
     * Options for a lease whose renewal is not under test. In real time a short lease could expire on a loaded machine, and its
     * refused renewal could overtake the notification of a force release.
     */
    protected LeaseOptions lasting() {
        return renewed().withDuration(leases(1, 60));
    }

    /** This part of the fixture's lease. */
    protected Duration leases(double part) {
        return Duration.ofNanos((long) (fixture.lease().toNanos() * part));
    }

    /** As {@link #leases(double)}, for a margin that has to be wider in real time, where any thread may stall. */
    protected Duration leases(double virtual, double real) {
        return leases(isVirtual() ? virtual : real);
    }

    /** The time that has passed since then, in the fixture's time. */
    protected Duration since(long nanos) {
        return Duration.ofNanos(fixture.time().nanos() - nanos);
    }

    /**
     * Fails if more than {@code most} plus the slack has passed since {@code began}. In real time a loaded machine may
     * cause a delay, so the limit is generous there, and detects only what never happens.
     */
    protected void inTime(Duration most, long began) {
        assertThat(since(began)).isLessThan(most.plus(isVirtual() ? fixture.slack() : Duration.ofSeconds(20)));
    }

    /** Whether the test controls the time, so that nothing takes longer than necessary. */
    protected boolean isVirtual() {
        return fixture.slack().compareTo(Duration.ofMillis(50)) < 0;
    }

    /** Waits for the stage, and returns its result. */
    protected <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        fixture.eventually("the stage completes", future::isDone);
        return future.join();
    }

    /**
     * Waits until the store has answered the client's first acquisition, which then holds or is queued. A request that
     * was only sent may still be overtaken by that of another client.
     */
    protected void awaitFirstAnswer(Peer peer) {
        fixture.eventually("the store answers", () -> peer.wire().answered(FaultyStore.Verb.ACQUIRE) > 0);
    }

    /** Waits for the stage to fail, and returns the cause. */
    protected Throwable failure(CompletionStage<?> stage) {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        stage.whenComplete((value, cause) -> {
            if (cause != null) failure.complete(cause);
            else failure.completeExceptionally(new AssertionError("no failure, but " + value));
        });
        Throwable cause = await(failure);
        return cause instanceof CompletionException && cause.getCause() != null ? cause.getCause() : cause;
    }

    protected static boolean isDone(CompletionStage<?> stage) {
        return stage.toCompletableFuture().isDone();
    }

    /** Waits until another client can acquire the name, and releases it again. */
    protected long becomesFree(String name) {
        Peer bystander = peer();
        List<LockLease> found = new ArrayList<>();
        fixture.eventually(name + " becomes free", () -> {
            bystander.lock(name, renewed()).tryAcquire().ifPresent(found::add);
            return !found.isEmpty();
        });
        found.get(0).close();
        return found.get(0).fencingToken();
    }
}
