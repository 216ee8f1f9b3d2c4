package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.idempotency.IdempotencyGuard;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.counter.version.VersionedValue;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The default retry timeout counts once for each outage. All times are virtual. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LongOutageTest {

    private static final CounterOptions EXACTLY_ONCE = CounterOptions.defaults().withExactlyOnce(true);

    private final VirtualTime time = new VirtualTime();
    private final Counters.Builder settings = Counters.builder(
                    faulty(CounterStore.class, new InMemoryCounterStore(time)))
            .time(time)
            .callbacks(new Trampoline());
    private final Counters client = settings.build();
    private final AtomicCounter counter = client.counter("c");
    private final RateLimiter limiter = RateLimiter.on(client, "api", RateLimit.perSecond(10));
    private boolean down;
    private boolean losesReplies;
    private int requests;

    /** The store, and the stores that it returns. */
    private <S> S faulty(Class<S> type, Object store) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            Class<?> returned = method.getReturnType();
            if (returned.getName().endsWith("Store")) return faulty(returned, method.invoke(store, args));
            if (returned != CompletionStage.class) return method.invoke(store, args);
            requests++;
            if (down) return CompletableFuture.failedFuture(BackendUnavailableException.transientFailure("down", null));
            Object reply = method.invoke(store, args);
            return losesReplies ? CompletableFuture.failedFuture(new OutcomeUnknownException("lost", null)) : reply;
        }));
    }

    private long millisUntilFailure(CompletionStage<?> call) {
        long millis = 0;
        for (; millis < 60_000 && !call.toCompletableFuture().isDone(); millis += 10)
            time.advance(Duration.ofMillis(10));
        assertThat(call)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(BackendUnavailableException.class);
        return millis;
    }

    private void assertWholeTimeout(CompletionStage<?> call) {
        assertThat(millisUntilFailure(call)).isBetween(10_000L, 10_400L);
    }

    private void beginLongOutage() {
        down = true;
        assertWholeTimeout(client.counter("first").incrementAsync());
    }

    private void recoverAfter(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
        down = false;
        losesReplies = false;
        time.advance(Duration.ofMillis(400));
    }

    @Test
    void aNewCallGetsOneAttemptAndOneBackoff() {
        beginLongOutage();
        requests = 0;
        assertThat(millisUntilFailure(counter.incrementAsync())).isEqualTo(50);
        assertThat(millisUntilFailure(counter.getAsync())).isEqualTo(50);
        assertThat(millisUntilFailure(client.counter("c", EXACTLY_ONCE).incrementAsync()))
                .isEqualTo(50);
        assertThat(millisUntilFailure(client.bounded("b", 0, 9).reserveAsync(1, Duration.ofMinutes(1))))
                .isEqualTo(50);
        assertThat(millisUntilFailure(limiter.tryAcquireAsync())).isEqualTo(50);
        assertThat(requests).isEqualTo(5);
        assertThat(client.inUse()).isZero();
    }

    @Test
    void aReplyOrAQuietTimeEndsTheOutage() {
        beginLongOutage();
        down = false;
        assertThat(counter.increment()).isOne();
        beginLongOutage();
        time.advance(Duration.ofSeconds(10));
        assertWholeTimeout(limiter.tryAcquireAsync());
    }

    @Test
    void aPatienceThatWasSetCountsForEachCall() {
        Counters patient = settings.patience(Duration.ofSeconds(10)).build();
        down = true;
        for (int call = 0; call < 3; call++)
            assertWholeTimeout(patient.counter("c").incrementAsync());
    }

    @Test
    void newcomersDoNotWaitBehindEarlierCallsAndAreNeverCounted() {
        down = true;
        List<CompletableFuture<Long>> calls = new ArrayList<>();
        for (int tenth = 0; tenth < 150; tenth++) {
            calls.add(counter.incrementAsync().toCompletableFuture());
            time.advance(Duration.ofMillis(100));
        }
        assertThat(calls.subList(60, 100)).noneMatch(CompletableFuture::isDone);
        assertThat(calls.subList(100, 145)).allMatch(CompletableFuture::isCompletedExceptionally);
        calls.add(counter.incrementAsync().toCompletableFuture());
        recoverAfter(0);
        assertThat(calls.get(150)).isCompleted();
        assertThat(calls).allMatch(CompletableFuture::isDone);
        calls.removeIf(CompletableFuture::isCompletedExceptionally);
        assertThat(calls.stream().map(CompletableFuture::join))
                .isSorted()
                .doesNotHaveDuplicates()
                .hasSize((int) counter.get());
    }

    @Test
    void anExactlyOnceCallWithAnOpenOutcomeGoesOn() {
        AtomicCounter exact = client.counter("c", EXACTLY_ONCE);
        exact.increment();
        beginLongOutage();
        down = false;
        losesReplies = true;
        var open = exact.incrementAsync();
        down = true;
        assertThat(millisUntilFailure(exact.incrementAsync())).isLessThan(100);
        recoverAfter(9);
        assertThat(open).isCompletedWithValue(2L);
        assertThat(exact.get()).isEqualTo(2);
    }

    @Test
    void callsThatFinishWorkKeepTheirOwnTimeout() {
        BoundedCounter stock = client.bounded("stock", 0, 9);
        stock.tryAdd(5);
        Reservation reservation = stock.reserve(1, Duration.ofMinutes(1)).orElseThrow();
        VersionedValue<String> journal = VersionedValue.on(client, "journal", Codec.text());
        long version = journal.read().version();
        CompletableFuture<String> work = new CompletableFuture<>();
        var result = IdempotencyGuard.on(client, Codec.text()).onceAsync("pay", () -> work);
        BufferedCounter buffered = client.buffered("c");

        beginLongOutage();
        work.complete("paid");
        buffered.add(7);
        List<CompletionStage<?>> calls = List.of(
                result,
                reservation.commitAsync(),
                journal.compareAndSetAsync(version, "step"),
                buffered.flushAsync(),
                client.steps()
                        .settling(
                                "an acknowledgement",
                                () -> client.store().versions().read("journal")));
        recoverAfter(9);
        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
        assertThat(counter.get()).isEqualTo(7);
    }

    @Test
    void aLimitersOwnTimeoutEndsItsRetriesUnlessItIsZero() {
        down = true;
        assertThat(millisUntilFailure(limiter.tryAcquireAsync(1, Duration.ofMillis(200))))
                .isEqualTo(200);
        assertWholeTimeout(limiter.tryAcquireAsync(1, Duration.ZERO));
    }

    @Test
    void aCancelledCallOfALimiterIsNotRetried() {
        down = true;
        limiter.acquireAsync().toCompletableFuture().cancel(false);
        recoverAfter(1);
        assertThat(requests).isOne();
    }
}
