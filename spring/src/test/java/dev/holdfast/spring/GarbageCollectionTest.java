package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.internal.HoldfastFactory;
import dev.holdfast.lock.ConnectionStatus;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockTracer;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.memory.InMemoryMeetingStore;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.spring.adapter.HoldfastLockProvider;
import dev.holdfast.spring.adapter.HoldfastLockRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Mono;

/** Annotations and adapters keep their leases through a garbage collection, although the caller drops what they return. */
@SuppressWarnings("FutureReturnValueIgnored") // dropping references is the subject
class GarbageCollectionTest {

    private final VirtualTime time = new VirtualTime();
    private final Holdfast holdfast = HoldfastFactory.open(new HoldfastFactory.Environment(
            new InMemoryLeaseStore(time),
            new InMemoryCounterStore(),
            new InMemoryMeetingStore(),
            () -> ConnectionStatus.CONNECTED,
            time,
            new Trampoline(),
            subject -> LockTracer.Trail.NONE,
            "shop"));
    private final AnnotationConfigApplicationContext context = Beans.with(() -> holdfast, Orders.class);
    private final Orders orders = context.getBean(Orders.class);
    private final CompletableFuture<String> work = new CompletableFuture<>();

    static class Orders {
        @Locked("shop:a")
        public boolean check(Supplier<Boolean> work) {
            return work.get();
        }

        @Locked("shop:a")
        public CompletableFuture<String> pay(CompletableFuture<String> work) {
            return work.thenApply(String::strip);
        }

        @Locked(all = {"shop:a", "shop:b"})
        public Mono<String> ship(CompletableFuture<String> work) {
            return Mono.fromFuture(work, true);
        }
    }

    @AfterEach
    void close() {
        work.complete("done");
        context.close();
    }

    private boolean isFreeAfterGc() {
        System.gc();
        time.advance(Duration.ofMinutes(2));
        return holdfast.lock("shop:a").tryAcquire().map(Lease::release).isPresent();
    }

    @Test
    void aBlockingMethodKeepsItsLease() {
        assertThat(orders.check(this::isFreeAfterGc)).isFalse();
    }

    @Test
    void aFutureKeepsItsLeaseAlsoWhenItsCallerHasGivenUp() {
        orders.pay(work).cancel(true);
        assertThat(isFreeAfterGc()).isFalse();
    }

    @Test
    void aSubscriptionKeepsItsLease() {
        orders.ship(work).subscribe();
        await().until(() -> work.getNumberOfDependents() > 0);
        assertThat(isFreeAfterGc()).isFalse();
    }

    @Test
    void aFutureThatNobodyCanCompleteLosesItsLease() {
        orders.pay(new CompletableFuture<>());
        assertThat(isFreeAfterGc()).isTrue();
    }

    @Test
    void theReactiveTemplateKeepsItsLease() {
        new ReactiveLockTemplate(holdfast)
                .mono("shop:a", lease -> Mono.fromFuture(work, true))
                .subscribe();
        await().until(() -> work.getNumberOfDependents() > 0);
        assertThat(isFreeAfterGc()).isFalse();
    }

    @Test
    void aMonoThatNobodyCanCompleteLosesItsLease() {
        new ReactiveLockTemplate(holdfast).mono("shop:a", lease -> Mono.never()).subscribe();
        time.settle();
        assertThat(holdfast.lock("shop:a").tryAcquire()).isEmpty();
        assertThat(isFreeAfterGc()).isTrue();
    }

    @Test
    void theRegistryKeepsItsLease() {
        assertThat(new HoldfastLockRegistry(holdfast, "shop").obtain("a").tryLock())
                .isTrue();
        assertThat(isFreeAfterGc()).isFalse();
    }

    @Test
    void theProviderKeepsItsLease() {
        LockConfiguration job = new LockConfiguration(Instant.now(), "shop:a", Duration.ofHours(1), Duration.ZERO);
        assertThat(new HoldfastLockProvider(holdfast).lock(job)).isPresent();
        assertThat(isFreeAfterGc()).isFalse();
    }
}
