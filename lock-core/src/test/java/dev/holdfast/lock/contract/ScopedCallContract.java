package dev.holdfast.lock.contract;

import static java.time.Duration.ZERO;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.HoldfastException;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.NotAcquiredException;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import dev.holdfast.lock.testing.Logs;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code withLockAsync} and {@code withPermitAsync} hold their lease for as long as their work runs, and no longer. */
public abstract class ScopedCallContract extends Contract {

    private static final Duration WAIT = Duration.ofHours(1);

    private interface Work extends Function<Lease, CompletionStage<String>> {}

    private interface Scope extends BiFunction<Duration, Work, CompletionStage<String>> {}

    /** The queue of a busy executor. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final AtomicInteger starts = new AtomicInteger();
    private final CompletableFuture<String> payment = new CompletableFuture<>();

    private CompletionStage<String> pay(Lease unused) {
        starts.incrementAndGet();
        return payment;
    }

    private CompletableFuture<String> running(DistributedLock lock) {
        CompletionStage<String> result = lock.withLockAsync(WAIT, this::pay);
        fixture.eventually("the work starts", () -> starts.get() == 1);
        return result.toCompletableFuture();
    }

    private CompletableFuture<String> queued(DistributedLock lock) {
        CompletionStage<String> result = lock.withLockAsync(WAIT, tasks::add, this::pay);
        fixture.eventually("the task is queued", () -> !tasks.isEmpty());
        return result.toCompletableFuture();
    }

    private static void giveUp(CompletableFuture<?> result, boolean cancels) {
        assertThat(cancels ? result.cancel(true) : result.completeExceptionally(new TimeoutException()))
                .isTrue();
    }

    /** A lease that is merely garbage-collected becomes free too, so this also checks that a release was sent. */
    private void isReleasedBy(Peer holder) {
        fixture.eventually("the release", () -> holder.wire().answered(Verb.LEAVE) > 0);
        becomesFree(name);
    }

    private void assertTaken() {
        assertThat(peer().lock(name, renewed()).tryAcquire()).isEmpty();
    }

    // ---- each method

    @Test
    void aLockRunsOneWorkAtATime() {
        DistributedLock lock = peer().lock(name, lasting());
        runsOneAtATime(name, lock::withLockAsync, (wait, work) -> lock.withLockAsync(wait, tasks::add, work));
    }

    @Test
    void aSemaphoreGivesEachWorkOnePermit() {
        var semaphore = peer().semaphore(name, 3, lasting());
        Lease others = semaphore.tryAcquire(2).orElseThrow();
        runsOneAtATime(
                name, semaphore::withPermitAsync, (wait, work) -> semaphore.withPermitAsync(wait, tasks::add, work));
        others.close();
    }

    @Test
    void aPlainLockRunsOneWorkAtATime() {
        try (Locks locks = fixture.client(fixture.store()).build()) {
            // The ACL of the shared Redis permits only such keys.
            var lock = locks.plainLock("holdfast:{" + name + "}:lock").withOptions(lasting());
            runsOneAtATime(lock.key(), lock::withLockAsync, (wait, work) -> lock.withLockAsync(wait, tasks::add, work));
        }
    }

    private void runsOneAtATime(String held, Scope direct, Scope onExecutor) {
        CompletionStage<String> first = direct.apply(ZERO, this::pay);
        fixture.eventually("the work starts", () -> starts.get() == 1);
        for (Duration wait : new Duration[] {ZERO, leases(0.1)})
            assertThat(failure(direct.apply(wait, this::pay)))
                    .isNotInstanceOf(HoldfastException.class)
                    .isInstanceOfSatisfying(
                            NotAcquiredException.class,
                            busy -> assertThat(busy.name()).isEqualTo(held));
        CompletionStage<String> second = onExecutor.apply(WAIT, this::pay);
        CompletionStage<String> third = direct.apply(WAIT, lease -> completedFuture(lease.name()));
        fixture.during(leases(0.1), "the others wait", tasks::isEmpty);
        payment.complete("paid");
        assertThat(await(first)).isEqualTo("paid");
        fixture.eventually("the task is queued", () -> !tasks.isEmpty());
        assertThat(starts).hasValue(1);
        tasks.remove().run();
        assertThat(await(second)).isEqualTo("paid");
        assertThat(await(third)).isEqualTo(held);
    }

    @Test
    void theWorkGetsTheFencingToken() {
        long before = becomesFree(name);
        long token =
                await(peer().lock(name, lasting()).withLockAsync(WAIT, lease -> completedFuture(lease.fencingToken())));
        assertThat(token).isStrictlyBetween(before, becomesFree(name));
    }

    @Test
    void invalidArgumentsAcquireNothing() {
        Peer peer = peer();
        DistributedLock lock = peer.lock(name, lasting());
        assertThatNullPointerException().isThrownBy(() -> lock.withLockAsync(WAIT, null));
        assertThatNullPointerException().isThrownBy(() -> lock.withLockAsync(WAIT, null, this::pay));
        assertThatIllegalArgumentException().isThrownBy(() -> lock.withLockAsync(Duration.ofDays(366), this::pay));
        assertThat(peer.wire().calls()).isEmpty();
    }

    // ---- every path releases, and the outcome follows the release

    private CompletionStage<String> afterItsRelease(Function<DistributedLock, CompletionStage<String>> call) {
        Peer peer = peer();
        peer.wire().fault(Verb.LEAVE, Fault.HELD_REQUEST);
        CompletionStage<String> result = call.apply(peer.lock(name, lasting()));
        fixture.eventually("the release is sent", () -> peer.wire().count(Verb.LEAVE) == 1);
        fixture.during(leases(0.05), "the outcome waits", () -> !isDone(result));
        fixture.eventually("the outcome arrives", () -> {
            peer.wire().letGo();
            return isDone(result);
        });
        peer().take(name, renewed()).close();
        return result;
    }

    private CompletionStage<String> outcomeOf(Work work) {
        return afterItsRelease(lock -> lock.withLockAsync(WAIT, work));
    }

    @Test
    void aValueArrivesAfterTheRelease() {
        assertThat(await(outcomeOf(lease -> CompletableFuture.completedStage("paid"))))
                .isEqualTo("paid");
        assertThat(await(outcomeOf(lease -> completedFuture(null)))).isNull();
    }

    @Test
    void aFailureArrivesUnwrappedAfterTheRelease() {
        for (Exception cause : new Exception[] {new IOException("declined"), new CancellationException()}) {
            CompletionStage<String> result = outcomeOf(
                    lease -> CompletableFuture.<String>failedFuture(cause).copy());
            Throwable seen = await(result.handle((value, failure) -> failure));
            assertThat(seen).isSameAs(cause);
        }
    }

    @Test
    void workThatThrowsOrReturnsNullReleases() {
        Error error = new StackOverflowError();
        Work throwing = lease -> {
            throw error;
        };
        assertThat(failure(outcomeOf(throwing))).isSameAs(error);
        assertThat(failure(outcomeOf(lease -> null))).hasMessage("work returned null");
    }

    @Test
    void aRejectedTaskReleasesAndNeverStarts() {
        CompletionStage<String> result = afterItsRelease(lock -> lock.withLockAsync(
                WAIT,
                task -> {
                    throw new RejectedExecutionException();
                },
                this::pay));
        assertThat(failure(result)).isInstanceOf(RejectedExecutionException.class);
        assertThat(starts).hasValue(0);
    }

    @Test
    void anExecutorThatThrowsAfterStartingTheWorkReleasesNothing() {
        Peer peer = peer();
        CompletionStage<String> result = peer.lock(name, lasting())
                .withLockAsync(
                        WAIT,
                        task -> {
                            task.run();
                            throw new IllegalStateException("a decorator has failed");
                        },
                        this::pay);
        fixture.eventually("the work starts", () -> starts.get() == 1);
        fixture.during(leases(0.1), "no release", () -> peer.wire().count(Verb.LEAVE) == 0);
        payment.complete("paid");
        assertThat(await(result)).isEqualTo("paid");
    }

    @Test
    void aTaskThatRunsTwiceStartsTheWorkOnce() {
        CompletableFuture<String> result = queued(peer().lock(name, lasting()));
        tasks.element().run();
        tasks.remove().run();
        payment.complete("paid");
        assertThat(await(result)).isEqualTo("paid");
        assertThat(starts).hasValue(1);
    }

    // ---- the caller gives up

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givingUpEndsTheWait(boolean cancels) {
        LockLease holder = peer().take(name, lasting());
        Peer peer = peer();
        CompletionStage<String> result = peer.lock(name, lasting()).withLockAsync(WAIT, this::pay);
        awaitFirstAnswer(peer);
        giveUp(result.toCompletableFuture(), cancels);
        fixture.eventually("it leaves the queue", () -> peer.wire().answered(Verb.LEAVE) > 0);
        holder.close();
        becomesFree(name);
        assertThat(starts).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givingUpInTheExecutorsQueueReleasesAtOnce(boolean cancels) {
        Peer peer = peer();
        giveUp(queued(peer.lock(name, lasting())), cancels);
        isReleasedBy(peer);
        tasks.remove().run();
        assertThat(starts).hasValue(0);
    }

    @Test
    void noWorkStartsWhileTheCallerHandlesItsTimeout() {
        Peer peer = peer();
        CompletableFuture<String> result = queued(peer.lock(name, lasting()));
        // A future runs its last dependent first.
        CompletionStage<String> fallback = result.exceptionally(timeout -> {
            tasks.remove().run();
            return "later";
        });
        giveUp(result, false);
        assertThat(await(fallback)).isEqualTo("later");
        assertThat(starts).hasValue(0);
        isReleasedBy(peer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void startedWorkKeepsTheLockAfterTheCallerGaveUp(boolean cancels) {
        Peer peer = peer();
        giveUp(running(peer.lock(name, lasting())), cancels);
        assertThat(peer.wire().count(Verb.LEAVE)).isZero();
        assertTaken();
        assertThat(payment.complete("paid")).as("the work was not cancelled").isTrue();
        isReleasedBy(peer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailureAfterTheCallerGaveUpIsLoggedWithItsCause(boolean cancels) {
        Peer peer = peer();
        String warning = "the work under '" + name + "' failed after its caller gave up";
        try (Logs logs = Logs.of("dev.holdfast.lock")) {
            giveUp(running(peer.lock(name, lasting())), cancels);
            payment.completeExceptionally(new IOException("declined"));
            fixture.eventually("the warning", () -> logs.messages().contains(warning));
            assertThat(logs.warnings())
                    .filteredOn(text -> text.contains(warning))
                    .singleElement()
                    .asString()
                    .contains("IOException: declined");
        }
        isReleasedBy(peer);
    }

    // ---- losses and outages

    @Test
    void noWorkStartsOnALeaseThatWasLostInTheExecutorsQueue() {
        CompletableFuture<String> result = queued(peer().lock(name, manual()));
        LockLease next = await(peer().lock(name, lasting()).acquireAsync());
        tasks.remove().run();
        assertThat(starts).hasValue(0);
        assertThat(failure(result)).isInstanceOf(LeaseLostException.class).hasMessageContaining(name);
        assertTaken();
        next.close();
    }

    @Test
    void aLeaseInDoubtIsReleasedAndStartsNoWork() {
        Peer peer = peer();
        CompletableFuture<String> result = queued(peer.lock(name, lasting()));
        peer.wire().fault(Verb.RENEW, Fault.HELD_REQUEST);
        peer.clock().jumpWall(Duration.ofHours(1));
        tasks.remove().run();
        assertThat(starts).hasValue(0);
        assertThat(failure(result)).isInstanceOf(LeaseLostException.class);
        isReleasedBy(peer);
    }

    @Test
    void aLaterLossNeitherStopsTheWorkNorFailsItsResult() {
        Peer peer = peer();
        CompletableFuture<Lease> held = new CompletableFuture<>();
        CompletionStage<String> result = peer.lock(name, lasting()).withLockAsync(WAIT, lease -> {
            held.complete(lease);
            return lease.whenLost().thenCompose(cause -> pay(lease));
        });
        Lease lease = await(held);
        peer().locks().inspector().forceRelease(Subject.lock(name), "operator");
        await(lease.whenLost());
        assertThat(isDone(result)).isFalse();
        payment.complete("paid");
        assertThat(await(result)).isEqualTo("paid");
    }

    @Test
    void closingTheClientFailsAWaiterButNotRunningWork() throws Exception {
        Peer peer = peer();
        CompletableFuture<String> result = running(peer.lock(name, lasting()));
        CompletionStage<String> waiter = peer.lock(name, lasting()).withLockAsync(WAIT, this::pay);
        Call<Boolean> closing = call(() -> {
            peer.locks().close();
            return true;
        });
        assertThat(failure(waiter)).isInstanceOf(IllegalStateException.class);
        closing.get();
        assertThat(payment.complete("paid")).isTrue();
        assertThat(await(result)).isEqualTo("paid");
        assertThat(starts).hasValue(1);
    }

    @Test
    void anOutageFailsANewCallButNotFinishedWork() {
        Peer peer = peer(settings -> settings.patience(leases(0.1)));
        CompletableFuture<String> result = running(peer.lock(name, lasting()));
        peer.wire().fault(Fault.REFUSED);
        payment.complete("paid");
        assertThat(await(result)).isEqualTo("paid");
        assertThat(failure(peer.lock(name, lasting()).withLockAsync(ZERO, this::pay)))
                .isInstanceOf(BackendUnavailableException.class);
        assertThat(starts).hasValue(1);
    }
}
