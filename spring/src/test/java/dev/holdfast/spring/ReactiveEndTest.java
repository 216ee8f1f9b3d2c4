package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.testing.TestServer;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.reactive.TransactionContextManager;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** How a result, a loss or a cancellation ends a guarded {@code Mono}, under one guard or several. */
@Tag("long")
class ReactiveEndTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final VirtualTime time = new VirtualTime();
    private final Holdfast holdfast = Holdfast.inMemory();
    private final GuardedClient client = GuardedClient.of(holdfast, time);
    private final AnnotationConfigApplicationContext context = Beans.with(() -> holdfast, Orders.class);
    private final Orders orders = context.getBean(Orders.class);
    private final Logs logs = Logs.of("dev.holdfast.spring");
    private final Sinks.One<String> reply = Sinks.one();
    private final Mono<String> work = reply.asMono();

    static class Orders {
        @Locked(value = "a", onBusy = OnBusy.THROW, lease = "20s")
        public Mono<String> locked(Mono<String> work) {
            return work;
        }

        @Locked(value = "b", lease = "5m")
        public Mono<String> slow(Mono<String> work) {
            return work;
        }

        @Permits(name = "p", limit = 1)
        public Mono<String> permit(Mono<String> work) {
            return work;
        }

        @Locked("a")
        @Permits(name = "p", limit = 1)
        public Mono<String> both(Mono<String> work) {
            return work;
        }

        @RunOnce(value = "job", atLeast = "1ms", atMost = "10m")
        public Mono<String> job(Mono<String> work) {
            return work;
        }

        @Locked("a")
        public Flux<String> stream(Mono<String> work) {
            return work.flux();
        }
    }

    @AfterEach
    void close() {
        reply.tryEmitEmpty();
        logs.close();
        context.close();
    }

    private Mono<String> guarded(String how) {
        return switch (how) {
            case "alone" -> orders.locked(work);
            case "both" -> orders.both(work);
            case "nested" -> orders.locked(orders.permit(work));
            case "reentrant" -> orders.locked(orders.both(work));
            case "other thread" -> orders.locked(orders.permit(work).cancelOn(Schedulers.parallel()));
            case "in a stream" -> orders.stream(orders.both(work)).last();
            default -> throw new IllegalArgumentException(how);
        };
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5)).until(condition);
    }

    private CompletableFuture<String> begin(Mono<String> call) {
        CompletableFuture<String> result = call.toFuture();
        eventually(() -> reply.currentSubscriberCount() == 1);
        return result;
    }

    private void assertCancelledAndReleased() {
        eventually(() -> reply.currentSubscriberCount() == 0 && client.running().isEmpty());
        assertThat(orders.both(Mono.just("free")).block(LIMIT)).isEqualTo("free");
    }

    private void assertGrace(int seconds) {
        time.advance(Duration.ofSeconds(seconds - 1));
        assertThat(logs.warnings()).isEmpty();
        assertThat(reply.currentSubscriberCount()).isOne();
        assertThat(holdfast.lock("a").tryAcquire()).isEmpty();
        time.advance(Duration.ofSeconds(1));
        assertCancelledAndReleased();
        assertThat(logs.warnings())
                .singleElement()
                .asString()
                .contains("Orders.", seconds + " s after its caller cancelled");
    }

    private void assertLossFails(CompletableFuture<String> result) {
        holdfast.inspector().forceRelease(Kind.LOCK, "a", "a test");
        assertThat(result).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(LeaseLostException.class);
    }

    @Test
    void theNextCallIsNotBusyWithThePreviousOne() {
        Mono<String> call = orders.locked(Mono.fromCallable(() -> "done"));
        assertThat(call.flatMap(first -> call).repeat(49).count().block(LIMIT)).isEqualTo(50);
        assertThat(orders.stream(Mono.just("one")).next().flatMap(first -> call).block(LIMIT))
                .isEqualTo("done");
    }

    @Test
    void theResultDoesNotWaitForRedis() {
        try (TestServer server = TestServer.start();
                AnnotationConfigApplicationContext other = Beans.with(server::holdfast, Orders.class)) {
            CompletableFuture<String> result = begin(other.getBean(Orders.class).locked(work));
            CompletableFuture<Integer> unreleased = result.thenApply(
                    value -> GuardedClient.of(server.holdfast()).running().size());
            server.outage(Duration.ofHours(1));
            reply.tryEmitValue("done");
            assertThat(unreleased).succeedsWithin(LIMIT).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"alone", "both", "nested", "reentrant", "other thread", "in a stream"})
    void aLossCancelsTheWorkThroughEveryGuard(String how) {
        assertLossFails(begin(guarded(how)));
        assertCancelledAndReleased();
    }

    @Test
    void aLossEndsTheGracePeriodOfANestedCall() {
        Sinks.Empty<Void> timeout = Sinks.empty();
        CompletableFuture<String> result =
                begin(orders.locked(orders.permit(work).timeout(timeout.asMono(), Mono.never())));
        timeout.tryEmitEmpty();
        assertThat(reply.currentSubscriberCount()).isOne();
        assertLossFails(result);
        assertCancelledAndReleased();
    }

    @Test
    void aLossSparesTheGracePeriodOfACallBesideIt() {
        Sinks.Empty<Void> timeout = Sinks.empty();
        Mono<String> beside = orders.permit(work).timeout(timeout.asMono(), Mono.empty());
        Sinks.One<String> other = Sinks.one();
        CompletableFuture<String> result =
                begin(orders.slow(beside.then(orders.locked(orders.locked(other.asMono())))));
        timeout.tryEmitEmpty();
        eventually(() -> other.currentSubscriberCount() == 1);
        assertLossFails(result);
        assertThat(reply.currentSubscriberCount()).isOne();
    }

    @Test
    void aMethodMayCallItselfForThousandsOfPages() {
        assertThat(pages(20_000).block(LIMIT)).isEqualTo("last");
        assertCancelledAndReleased();
    }

    private Mono<String> pages(int left) {
        return orders.locked(Mono.defer(() -> left == 0 ? Mono.just("last") : pages(left - 1))
                .subscribeOn(Schedulers.parallel())
                .publishOn(Schedulers.parallel()));
    }

    @Test
    void aPollerThatPassesOnItsContextKeepsNoEarlierCall() {
        List<WeakReference<Object>> earlier = new ArrayList<>();
        ContextView inherited = Context.empty();
        for (int i = 0; i < 10; i++) {
            inherited = contextOfACall(inherited);
            earlier.add(new WeakReference<>(inherited.get(CallScope.class)));
        }
        inherited = contextOfACall(inherited);
        CompletableFuture<String> running = begin(orders.locked(work).contextWrite(inherited));
        eventually(() -> {
            System.gc();
            return earlier.stream().allMatch(call -> call.refersTo(null));
        });
        assertThat(running).isNotDone();
    }

    private ContextView contextOfACall(ContextView inherited) {
        AtomicReference<ContextView> seen = new AtomicReference<>();
        orders.slow(Mono.deferContextual(context -> {
                    seen.set(context);
                    return Mono.empty();
                }))
                .contextWrite(inherited)
                .block(LIMIT);
        return seen.get();
    }

    @Test
    void aLossReachesACallWhoseParentsHaveEnded() {
        AtomicReference<ContextView> outermost = new AtomicReference<>();
        Sinks.One<String> other = Sinks.one();
        CompletableFuture<String> result = orders.locked(Mono.deferContextual(context -> {
                    outermost.set(context);
                    return other.asMono();
                }))
                .toFuture();
        eventually(() -> other.currentSubscriberCount() == 1);
        begin(orders.permit(work).contextWrite(contextOfACall(contextOfACall(outermost.get()))))
                .cancel(true);
        assertThat(reply.currentSubscriberCount()).isOne();
        assertLossFails(result);
        assertCancelledAndReleased();
    }

    @Test
    void aLossSparesANestedCallThatIsSharedWithOthers() {
        Mono<String> shared = orders.permit(work).cache();
        assertLossFails(begin(orders.locked(shared)));
        reply.tryEmitValue("token");
        assertThat(shared.block(LIMIT)).isEqualTo("token");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alone", "both", "nested", "reentrant", "other thread", "in a stream"})
    void aCancelledMonoHasOneGracePeriod(String how) {
        CompletableFuture<String> result = begin(guarded(how));
        time.advance(Duration.ofHours(1));
        result.cancel(true);
        assertGrace(30);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLongestLeaseIsTheGracePeriod(boolean outermost) {
        begin(outermost ? orders.slow(orders.locked(work)) : orders.locked(orders.slow(work)))
                .cancel(true);
        assertGrace(300);
    }

    @Test
    void aJobHasItsMaximumHoldAsGracePeriod() {
        begin(orders.job(orders.locked(work))).cancel(true);
        assertGrace(600);
    }

    @Test
    void cacheLetsWorkUnderPermitsOutliveItsCaller() {
        begin(orders.permit(work).cache()).cancel(true);
        time.advance(Duration.ofHours(1));
        assertThat(logs.warnings()).isEmpty();
        assertThat(reply.currentSubscriberCount()).isOne();
        assertThat(holdfast.semaphore("p", 1).tryAcquire()).isEmpty();
        reply.tryEmitValue("done");
        assertCancelledAndReleased();
    }

    @Test
    void aBlockingCallKeepsItsLockAndEndsWithoutAWarning() {
        begin(orders.both(Mono.fromCallable(work::block).subscribeOn(Schedulers.boundedElastic())))
                .cancel(true);
        time.advance(Duration.ofSeconds(29));
        assertThat(holdfast.lock("a").tryAcquire()).isEmpty();
        reply.tryEmitValue("done");
        eventually(() -> client.running().isEmpty());
        time.advance(Duration.ofHours(1));
        assertThat(logs.warnings()).isEmpty();
    }

    @Test
    void insideTheCallersTransactionThereIsNoGracePeriod() {
        begin(guarded("nested")
                        .contextWrite(TransactionContextManager.getOrCreateContext())
                        .contextWrite(TransactionContextManager.getOrCreateContextHolder()))
                .cancel(true);
        assertCancelledAndReleased();
    }

    @Test
    void aCancellationEndsTheWaitForTheSecondGuard() throws InterruptedException {
        Lease taken = holdfast.semaphore("p", 1).acquire();
        Disposable waiting = orders.both(work).subscribe();
        eventually(() -> !client.running().isEmpty());
        waiting.dispose();
        eventually(() -> client.running().isEmpty());
        taken.release();
        assertCancelledAndReleased();
    }
}
