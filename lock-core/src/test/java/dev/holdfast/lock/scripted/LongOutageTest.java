package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.internal.Blocking;
import dev.holdfast.lock.internal.ElectionLock;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import dev.holdfast.lock.serial.SerialExecutor;
import dev.holdfast.lock.testing.Trampoline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The default retry timeout counts once for each outage. All times are virtual. */
class LongOutageTest extends Scripted {

    private final ScriptedStore down = new ScriptedStore();
    private final Locks client =
            Locks.builder(down).time(time).callbacks(new Trampoline()).build();
    private final DistributedLock lock = client.lock(NAME);
    private Consumer<Question> fault = Question::refused;
    private int failed;

    private void failRequests() {
        while (failed < down.all.size()) fault.accept(down.all.get(failed++));
    }

    private void stayDown(long millis) {
        failRequests();
        for (long passed = 0; passed < millis; passed += 10) {
            after(millis(10));
            failRequests();
        }
    }

    private long millisUntilEnd(CompletionStage<?> call) {
        failRequests();
        long millis = 0;
        for (; millis < 100_000 && !call.toCompletableFuture().isDone(); millis += 10) stayDown(10);
        return millis;
    }

    private long millisUntilFailure(CompletionStage<?> call) {
        long millis = millisUntilEnd(call);
        assertThat(call.toCompletableFuture()).isCompletedExceptionally();
        return millis;
    }

    private void assertWholeTimeout(CompletionStage<?> call) {
        assertThat(millisUntilFailure(call)).isBetween(10_000L, 10_400L);
    }

    private void beginLongOutage() {
        assertWholeTimeout(client.lock("first").tryAcquireAsync());
    }

    private Question lastRequest() {
        return down.all.get(down.all.size() - 1);
    }

    private LockLease hold(String name) {
        var call = client.lock(name).acquireAsync();
        lastRequest().granted(1);
        return got(call);
    }

    private long requests(String verb, String name) {
        return down.all.stream()
                .filter(each -> each.verb().equals(verb) && each.name().startsWith(name))
                .count();
    }

    private void assertNewCallsFailFast() {
        assertThat(millisUntilFailure(lock.acquireAsync())).isEqualTo(50);
        assertThat(millisUntilFailure(lock.tryAcquireAsync())).isEqualTo(50);
        assertThat(millisUntilFailure(lock.tryAcquireAsync(Duration.ofMinutes(1))))
                .isEqualTo(50);
        assertThat(millisUntilFailure(lock.tryAcquireAsync(millis(20)))).isEqualTo(20);
        assertThat(requests("acquire", NAME)).isEqualTo(4);
        assertThat(millisUntilFailure(client.semaphore("s", 2).acquireAsync())).isEqualTo(50);
        assertThat(millisUntilFailure(client.semaphore("s", 2).resizeAsync(3))).isEqualTo(50);
        assertThat(millisUntilFailure(client.all("a", "b").acquireAsync())).isEqualTo(50);
    }

    @Test
    void aNewCallGetsOneAttemptAndOneBackoff() {
        beginLongOutage();
        assertNewCallsFailFast();
    }

    @Test
    void aSerialTaskFailsFastOnlyIfItWasSubmittedInALongOutage() {
        SerialExecutor serial = SerialExecutor.builder(client)
                .time(time)
                .executor(new Trampoline())
                .build();
        var running = new CompletableFuture<Integer>();
        serial.submitAsync("key", lease -> running);
        lastRequest().granted(1);
        var queued = serial.submit("key", lease -> 2);
        beginLongOutage();
        running.complete(1);

        assertWholeTimeout(queued);
        assertThat(millisUntilFailure(serial.submit("key", lease -> 3))).isEqualTo(50);
    }

    @Test
    void thatAlsoHoldsWhenRepliesAreLost() {
        fault = Question::unknown;
        beginLongOutage();
        assertNewCallsFailFast();
    }

    @Test
    void newcomersToABusyNameFailWhileQueuedCallersWait() {
        var queued = lock.acquireAsync();
        lastRequest().busy(1, LEASE);
        stayDown(1000);
        assertWholeTimeout(lock.acquireAsync());
        assertThat(millisUntilFailure(lock.acquireAsync())).isBetween(50L, 300L);
        assertThat(millisUntilFailure(lock.acquireAsync())).isBetween(50L, 300L);

        var afterReconnect = lock.acquireAsync();
        after(millis(250));
        lastRequest().granted(2);
        got(queued).releaseAsync();
        assertThat(got(afterReconnect).isHeld()).isTrue();
    }

    @Test
    void aReplyEndsTheOutage() {
        beginLongOutage();
        assertThat(hold("back").isHeld()).isTrue();
        assertWholeTimeout(lock.tryAcquireAsync());
    }

    @Test
    void aLoneCallGetsItsOwnTimeoutAlthoughBackgroundWorkKeepsFailing() {
        LockLease renewed = hold("renewed");
        hold("released").releaseAsync();
        beginLongOutage();
        var candidate = ((ElectionLock.Fenced) client.lock("leader")).campaignAsync();
        assertWholeTimeout(candidate);
        assertThat(renewed.isHeld()).isTrue();
        assertWholeTimeout(lock.tryAcquireAsync());
    }

    @Test
    void aPauseOfThisProcessIsNoOutage() {
        var paused = client.lock("first").tryAcquireAsync();
        after(Duration.ofMinutes(1));
        millisUntilFailure(paused);
        assertWholeTimeout(lock.tryAcquireAsync());
    }

    @Test
    void aPatienceThatWasSetCountsForEachCall() {
        Locks patient = Locks.builder(down)
                .time(time)
                .callbacks(new Trampoline())
                .patience(Duration.ofSeconds(10))
                .build();
        for (int call = 0; call < 3; call++)
            assertWholeTimeout(patient.lock(NAME).tryAcquireAsync());
    }

    @Test
    void aReleaseReturnsAfterOneAttemptAndIsRetriedInTheBackground() {
        LockLease lease = hold(NAME);
        beginLongOutage();
        var released = lease.releaseAsync();
        assertThat(millisUntilEnd(released)).isZero();
        assertThat(got(released)).isEqualTo(ReleaseOutcome.UNKNOWN);
        stayDown(1000);
        assertThat(requests("leave", NAME)).isGreaterThan(3);
    }

    @Test
    void aReleaseWithAQueuedCallerReturnsAfterOneAttempt() {
        LockLease lease = hold(NAME);
        var queued = lock.acquireAsync();
        beginLongOutage();
        assertThat(millisUntilEnd(lease.releaseAsync())).isZero();
        assertThat(millisUntilFailure(queued)).isGreaterThanOrEqualTo(LEASE.toMillis());
    }

    @Test
    void closeTriesEachPendingReleaseOnce() throws InterruptedException {
        List<LockLease> leases =
                IntStream.range(0, 250).mapToObj(i -> hold("held" + i)).toList();
        leases.get(0).releaseAsync();
        beginLongOutage();
        leases.forEach(LockLease::releaseAsync);
        stayDown(1000);
        long before = requests("leave", "held");
        Thread closing = blockedIn(client::close);
        stayDown(250);
        assertThat(requests("leave", "held") - before).isEqualTo(250);
        stayDown(1000);
        assertThat(requests("leave", "held") - before).isEqualTo(250);
        closing.join();
    }

    @Test
    void closeKeepsRetryingInAShortOutage() throws InterruptedException {
        var released = hold(NAME).releaseAsync();
        Thread closing = blockedIn(client::close);
        stayDown(5000);
        after(millis(250));
        lastRequest().is(true);
        assertThat(got(released)).isEqualTo(ReleaseOutcome.RELEASED);
        closing.join();
    }

    @Test
    void anInterruptEndsTheRetriesOfATryLockWithATimeoutOfZero() throws InterruptedException {
        FutureTask<Boolean> call = new FutureTask<>(() -> lock.asJavaLock().tryLock(0, TimeUnit.MILLISECONDS));
        Thread caller = blockedIn(call);
        stayDown(5000);
        caller.interrupt();
        caller.join();
        assertThat(call).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(InterruptedException.class);
    }

    @Test
    void theOtherCallsOfASemaphoreAreRetriedToo() {
        assertWholeTimeout(client.semaphore("s", 2).resizeAsync(3));
        stayDown(10_000);
        assertWholeTimeout(client.semaphore("s", 2).availablePermitsAsync());
    }

    @Test
    void anAttemptThatWasNeverExecutedIsNotUndone() {
        var call = lock.acquireAsync();
        stayDown(1000);
        down.resumed();
        millisUntilFailure(call);
        fault = Question::forbidden;
        millisUntilFailure(lock.acquireAsync());
        assertThat(requests("leave", NAME)).isZero();
    }

    @Test
    void oneUnknownOutcomeAmongRefusalsIsUndone() {
        var call = lock.tryAcquireAsync();
        lastRequest().unknown();
        millisUntilFailure(call);
        assertThat(requests("leave", NAME)).isOne();
    }

    /** A hung server executes the requests in its socket buffer when it resumes, each with a new TTL. */
    @Test
    void requestsWithoutAReplyAreUndoneAfterAHangThatOutlastsTheirLease() {
        lock.tryAcquireAsync();
        for (int i = 0; i < 8; i++) client.semaphore("gateway", 8).tryAcquireAsync();
        List<Question> buffered = List.copyOf(down.all);
        client.all("first", "second").tryAcquireAsync();
        List.copyOf(down.all).forEach(Question::unknown);
        stayDown(4 * LEASE.toMillis());
        int beforeRecovery = down.all.size();
        fault = release -> release.is(true);
        stayDown(1_000);
        List<Question> releases = down.all.subList(beforeRecovery, down.all.size());
        assertThat(releases).extracting(Question::verb).containsOnly("leave");
        assertThat(releases).extracting(Question::name).containsOnly(NAME, "gateway", "first", "second");
        assertThat(releases)
                .extracting(Question::owner)
                .containsAll(buffered.stream().map(Question::owner).toList());
    }

    @Test
    void anUndoIsGivenUpAfterFiveMinutes() {
        lock.tryAcquireAsync();
        lastRequest().unknown();
        stayDown(Duration.ofMinutes(6).toMillis());
        int sent = down.all.size();
        stayDown(LEASE.toMillis());
        assertThat(down.all).hasSize(sent);
    }

    @Test
    void aPendingUndoDelaysCloseByOneAttempt() throws InterruptedException {
        lock.tryAcquireAsync();
        lastRequest().unknown();
        stayDown(2 * LEASE.toMillis());
        Thread closing = blockedIn(client::close);
        stayDown(1_000);
        closing.join();
        int sent = down.all.size();
        stayDown(LEASE.toMillis());
        assertThat(down.all).hasSize(sent);
    }

    private static Thread blockedIn(Runnable call) {
        Thread thread = new Thread(call);
        thread.start();
        while (thread.isAlive() && !Blocking.isWaiting(thread)) Thread.onSpinWait();
        return thread;
    }
}
