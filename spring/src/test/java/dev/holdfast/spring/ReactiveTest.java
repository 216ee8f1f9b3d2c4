package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.spi.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Methods that return a reactive type. */
@Tag("long")
class ReactiveTest {

    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** Keeps a result that never completes from being garbage-collected before the test has seen its call. */
    private static final AtomicReference<Object> COMPLETER = new AtomicReference<>();

    private final AnnotationConfigApplicationContext context = Beans.with(Orders.class);
    private final Orders orders = context.getBean(Orders.class);
    private final Holdfast holdfast = context.getBean(Holdfast.class);

    @AfterEach
    void close() {
        context.close();
    }

    private boolean isFree() {
        return holdfast.lock("order:1")
                .tryAcquire()
                .map(lease -> lease.release() != null)
                .orElse(false);
    }

    static class Orders {

        final Sinks.One<String> later = Sinks.one();
        final AtomicInteger calls = new AtomicInteger();

        public int calls() {
            return calls.get();
        }

        public Sinks.One<String> later() {
            return later;
        }

        @Locked("order:#{#id}")
        public Mono<String> pay(long id) {
            calls.incrementAndGet();
            return later.asMono();
        }

        @Locked("never")
        public Mono<String> payNever() {
            return Mono.create(COMPLETER::set);
        }

        @Locked("never")
        public CompletableFuture<String> payNeverElse() {
            CompletableFuture<String> payment = new CompletableFuture<>();
            COMPLETER.set(payment);
            return payment;
        }

        @Locked(value = "order:#{#id}", onBusy = OnBusy.SKIP)
        public Flux<String> lines(long id) {
            return Flux.just("one", "two");
        }

        @Locked(value = "order:#{#id}", onBusy = OnBusy.THROW)
        public Mono<String> nested(long id, Orders proxy) {
            return proxy == null ? Mono.just("inner") : proxy.nested(id, null);
        }
    }

    @Test
    void theLockIsAcquiredAtTheSubscriptionAndHeldUntilTheResultCompletes() {
        Mono<String> result = orders.pay(1);
        assertThat(isFree()).isTrue();
        assertThat(orders.calls()).isEqualTo(0);
        Mono<String> running = result.cache();
        Disposable subscription = running.subscribe();
        Awaitility.await().until(() -> orders.calls() == 1);
        assertThat(isFree()).isFalse();
        orders.later().tryEmitValue("paid");
        assertThat(running.block(LIMIT)).isEqualTo("paid");
        Awaitility.await().until(this::isFree);
        assertThat(subscription.isDisposed()).isTrue();
    }

    @Test
    void aCancelledSubscriptionGivesUpWaiting() {
        Disposable first = orders.pay(1).subscribe();
        Awaitility.await().until(() -> orders.calls() == 1);
        Disposable waiting = orders.pay(1).subscribe();
        waiting.dispose();
        first.dispose();
        orders.later().tryEmitValue("paid");
        Awaitility.await().until(this::isFree);
        assertThat(orders.calls()).isEqualTo(1);
    }

    @Test
    void aBusyLockGivesAnEmptyResultOrAnError() throws InterruptedException {
        assertThat(orders.lines(1).collectList().block(LIMIT)).containsExactly("one", "two");
        Awaitility.await().until(this::isFree);
        try (LockLease held = holdfast.lock("order:1").acquire()) {
            assertThat(held.isHeld()).isTrue();
            assertThat(orders.lines(1).collectList().block(LIMIT)).isEmpty();
            assertThat(orders.nested(1, null)
                            .onErrorResume(BusyException.class, busy -> Mono.just(busy.name()))
                            .block(LIMIT))
                    .isEqualTo("order:1");
        }
    }

    @Test
    void aNestedCallGoesOnAtOnce() {
        assertThat(orders.nested(1, orders).block(LIMIT)).isEqualTo("inner");
        Awaitility.await().until(this::isFree);
    }

    /** As requests do that end by a timeout, or because the browser goes away. */
    @Test
    void noLockIsLeftWhenItsRequestIsCancelledWhileItArrives() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            CompletableFuture<String> request = orders.nested(i, null).toFuture();
            int spins = random.nextInt(400);
            for (int spin = 0; spin < spins; spin++) Thread.onSpinWait();
            request.cancel(true);
        }
        Awaitility.await().until(() -> GuardedClient.of(holdfast).running().isEmpty());
        // A lease that is still on its way to a cancelled request is not among the running ones.
        Awaitility.await().untilAsserted(() -> {
            try (Stream<String> held = holdfast.inspector().names(Kind.LOCK, "")) {
                assertThat(held).isEmpty();
            }
        });
    }

    /** Such a call no longer delays the closing of the client. */
    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the future never completes
    void aResultThatNobodyCanCompleteKeepsNoLease() {
        GuardedClient client = GuardedClient.of(holdfast);
        for (Runnable call : List.<Runnable>of(() -> orders.payNever().subscribe(), orders::payNeverElse)) {
            call.run();
            Awaitility.await()
                    .until(() -> COMPLETER.get() != null && !client.running().isEmpty());
            COMPLETER.set(null);
            Awaitility.await().until(() -> {
                System.gc();
                return client.running().isEmpty();
            });
            holdfast.inspector().forceRelease(Kind.LOCK, "never", "a test");
        }
    }

    @Test
    void theWorkIsStoppedWhenTheLockIsLost() {
        CompletableFuture<String> payment = orders.pay(1).toFuture();
        Awaitility.await().until(() -> orders.calls() == 1);
        holdfast.inspector().forceRelease(Kind.LOCK, "order:1", "a test");
        assertThat(payment)
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(LeaseLostException.class)
                .withMessageContaining("Orders.pay");
        Awaitility.await().until(() -> orders.later().currentSubscriberCount() == 0);
    }
}
