package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Subscription;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.reactive.TransactionContextManager;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A future or {@code Mono} releases when its work ends, not when its caller times out, cancels or disconnects. */
@Tag("long")
class CallerGivesUpTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final AnnotationConfigApplicationContext context = Beans.with(Orders.class);
    private final Orders orders = context.getBean(Orders.class);
    private final Holdfast holdfast = context.getBean(Holdfast.class);

    /** The test ends the work. The guarded methods get a copy, so that nothing else can. */
    private final CompletableFuture<String> work = new CompletableFuture<>();

    @AfterEach
    void close() {
        context.close();
    }

    static class Orders {

        @Locked("a")
        public CompletableFuture<String> locked(CompletableFuture<String> work) {
            return work;
        }

        @Locked("a")
        public CompletionStage<String> stage(CompletionStage<String> work) {
            return work;
        }

        @Permits(name = "a", limit = 1)
        public CompletableFuture<String> permit(CompletableFuture<String> work) {
            return work;
        }

        @RunOnce(value = "a", atLeast = "1ms")
        public CompletableFuture<String> once(CompletableFuture<String> work) {
            return work;
        }

        @Locked("a")
        public Mono<String> mono(CompletableFuture<String> work) {
            return Mono.fromFuture(work);
        }

        @Locked("a")
        @Permits(name = "a", limit = 1)
        public Mono<String> monoWithBoth(CompletableFuture<String> work) {
            return Mono.fromFuture(work);
        }

        @Locked("a")
        public <T> Flux<T> flux(Flux<T> work) {
            return work;
        }
    }

    interface Call extends BiFunction<Orders, CompletableFuture<String>, CompletableFuture<String>> {}

    static Stream<Named<Call>> calls() {
        return Stream.of(
                Named.of("@Locked", Orders::locked),
                Named.of("@Permits", Orders::permit),
                Named.of("@RunOnce", Orders::once),
                Named.of("CompletionStage", (orders, work) -> orders.stage(work).toCompletableFuture()),
                Named.of(
                        "minimal stage",
                        (orders, work) ->
                                orders.stage(work.minimalCompletionStage()).toCompletableFuture()),
                Named.of("Mono", (orders, work) -> orders.mono(work).toFuture()),
                Named.of(
                        "Mono, two guards",
                        (orders, work) -> orders.monoWithBoth(work).toFuture()));
    }

    static Stream<Named<Call>> fluxCall() {
        return Stream.of(Named.of(
                "Flux",
                (orders, work) ->
                        orders.flux(Mono.fromFuture(work).flux()).last().toFuture()));
    }

    private CompletableFuture<String> begin(Call call) {
        CompletableFuture<String> own = work.copy();
        CompletableFuture<String> result = call.apply(orders, own);
        Awaitility.await().until(() -> own.getNumberOfDependents() > 0);
        return result;
    }

    private boolean isFree() {
        return holdfast.lock("a").tryAcquire().map(Lease::release).isPresent()
                && holdfast.semaphore("a", 1).tryAcquire().map(Lease::release).isPresent();
    }

    /** Unlike {@link #isFree()}, this is false as soon as a release has begun. */
    private boolean isHeld() {
        return GuardedClient.of(holdfast).running().stream().anyMatch(hold -> !hold.isOver());
    }

    private void assertHeldUntil(Runnable end) {
        assertThat(isHeld()).isTrue();
        assertThat(isFree()).isFalse();
        end.run();
        Awaitility.await().until(this::isFree);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void aCancellationReleasesNothing(Call call) {
        begin(call).cancel(true);
        assertHeldUntil(() -> work.complete("done"));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void aTimeoutReleasesNothing(Call call) {
        assertThat(begin(call).orTimeout(1, TimeUnit.MILLISECONDS))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class);
        assertHeldUntil(() -> work.completeExceptionally(new IllegalStateException("failed later")));
    }

    @ParameterizedTest
    @MethodSource({"calls", "fluxCall"})
    void theReleaseBeginsBeforeTheCallerGetsTheResult(Call call) {
        CompletableFuture<String> seen = begin(call).thenApply(value -> value + ", held: " + isHeld());
        work.complete("done");
        assertThat(seen).succeedsWithin(LIMIT).isEqualTo("done, held: false");
    }

    @ParameterizedTest
    @MethodSource({"calls", "fluxCall"})
    void theCallerGetsTheFailure(Call call) {
        CompletableFuture<String> result = begin(call);
        work.completeExceptionally(new IllegalStateException("no stock"));
        assertThat(result).failsWithin(LIMIT).withThrowableThat().havingCause().withMessage("no stock");
        Awaitility.await().until(this::isFree);
    }

    @Test
    void aCancellationThatRollsBackTheCallersTransactionReachesTheWork() {
        Sinks.Many<String> steps = Sinks.many().multicast().directBestEffort();
        Disposable subscription = orders.flux(steps.asFlux())
                .contextWrite(TransactionContextManager.getOrCreateContext())
                .contextWrite(TransactionContextManager.getOrCreateContextHolder())
                .subscribe();
        Awaitility.await().until(() -> steps.currentSubscriberCount() == 1);
        subscription.dispose();
        Awaitility.await().until(() -> steps.currentSubscriberCount() == 0 && isFree());
    }

    @Test
    void anIdleFluxIsCancelledAndReleasedAtOnce() {
        Sinks.Many<String> events = Sinks.many().multicast().directBestEffort();
        Disposable subscription = orders.flux(events.asFlux()).subscribe();
        Awaitility.await().until(() -> events.currentSubscriberCount() == 1);
        subscription.dispose();
        Awaitility.await().until(this::isFree);
        assertThat(events.currentSubscriberCount()).isZero();
    }

    @Test
    void aFluxWithoutDemandEndsAfterItsCancellation() {
        CompletableFuture<Boolean> subscribed = new CompletableFuture<>();
        Flux<Integer> numbers = Flux.range(0, 1000).doOnSubscribe(any -> subscribed.complete(true));
        Disposable subscription = orders.flux(numbers).subscribeWith(new BaseSubscriber<Integer>() {
            @Override
            protected void hookOnSubscribe(Subscription noDemand) {}
        });
        assertThat(subscribed).succeedsWithin(LIMIT);
        subscription.dispose();
        Awaitility.await().until(this::isFree);
    }

    @Test
    void aFluxDoesNoWorkBeyondWhatItsSubscriberTakes() {
        AtomicInteger produced = new AtomicInteger();
        Flux<Integer> numbers = Flux.generate(sink -> sink.next(produced.incrementAndGet()));
        assertThat(orders.flux(numbers).take(2).collectList().block(LIMIT)).containsExactly(1, 2);
        Awaitility.await().until(this::isFree);
        assertThat(produced).hasValue(2);
    }
}
