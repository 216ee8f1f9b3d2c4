package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.Holdfast;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.internal.HoldfastFactory;
import dev.holdfast.lock.ConnectionStatus;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockTracer;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.memory.InMemoryMeetingStore;
import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.ClientClock;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.spring.adapter.HoldfastLockProvider;
import dev.holdfast.spring.adapter.HoldfastLockRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.support.locks.DistributedLock;
import reactor.core.publisher.Mono;

/** The starter gives up no lease that is merely in doubt, and releases no lost one under work that may still run. */
@Tag("long")
class OnlyTheHolderEndsAHoldTest {

    private static final Duration LONG = Duration.ofMinutes(10);

    private final ClientClock clock = new ClientClock(TimeSource.system());

    private Holdfast onTheClock() {
        return HoldfastFactory.open(new HoldfastFactory.Environment(
                new InMemoryLeaseStore(),
                new InMemoryCounterStore(),
                new InMemoryMeetingStore(),
                () -> ConnectionStatus.CONNECTED,
                clock,
                ForkJoinPool.commonPool(),
                subject -> LockTracer.Trail.NONE,
                "shop"));
    }

    @Test
    void aNestedCallEntersALeaseInDoubt() {
        try (Holdfast holdfast = onTheClock()) {
            LockTemplate locks = new LockTemplate(holdfast);
            locks.run("a", () -> {
                clock.jumpWall(Duration.ofHours(1));
                assertThat(locks.tryRun("a", Duration.ZERO, () -> {})).isTrue();
            });
        }
    }

    @Test
    void theRegistryReentersALeaseInDoubt() {
        try (Holdfast holdfast = onTheClock()) {
            DistributedLock lock = new HoldfastLockRegistry(holdfast, "shop").obtain("a");
            assertThat(lock.tryLock()).isTrue();
            clock.jumpWall(Duration.ofHours(1));
            assertThat(lock.tryLock()).isTrue();
            lock.unlock();
            assertThat(holdfast.lock("shop:a").tryAcquire()).isEmpty();
        }
    }

    @Test
    void theProviderExtendsALeaseInDoubt() {
        try (Holdfast holdfast = onTheClock()) {
            SimpleLock lock = new HoldfastLockProvider(holdfast)
                    .lock(new LockConfiguration(Instant.now(), "a", LONG, Duration.ZERO))
                    .orElseThrow();
            clock.jumpWall(Duration.ofHours(1));
            assertThat(lock.extend(LONG, Duration.ZERO)).isPresent();
            assertThat(holdfast.lock("a").tryAcquire()).isEmpty();
        }
    }

    static class Orders {
        @Locked("a")
        public Mono<String> ship(CompletableFuture<String> work) {
            return Mono.fromFuture(work, true);
        }

        @Locked("a")
        public CompletableFuture<String> pay(CompletableFuture<String> work) {
            return work;
        }
    }

    @Test
    void closingTheClientDoesNotReleaseUnderAFutureThatTheClosingThreadStarted() {
        RedisServer server = RedisServer.shared();
        try (AnnotationConfigApplicationContext context =
                Beans.with(() -> Holdfast.connect(server.uri()), Orders.class)) {
            CompletableFuture<String> work = new CompletableFuture<>();
            CompletableFuture<String> result = context.getBean(Orders.class).pay(work);
            context.getBean(Holdfast.class).close();
            assertThat(server.command("EXISTS", "holdfast:{a}:lock")).isEqualTo("1");
            work.complete("paid");
            assertThat(result).succeedsWithin(LONG);
        }
    }

    @Test
    void reactiveWorkThatIsCancelledByALossLeavesItsLeaseToExpire() {
        RedisServer server = RedisServer.shared();
        try (AnnotationConfigApplicationContext context =
                Beans.with(() -> Holdfast.connect(server.uri()), Orders.class)) {
            CompletableFuture<String> work = new CompletableFuture<>();
            CompletableFuture<String> result =
                    context.getBean(Orders.class).ship(work).toFuture();
            Awaitility.await().until(() -> work.getNumberOfDependents() > 0);
            context.getBean(Holdfast.class).close();
            assertThat(result).failsWithin(LONG).withThrowableThat().withCauseInstanceOf(LeaseLostException.class);
            assertThat(server.command("EXISTS", "holdfast:{a}:lock")).isEqualTo("1");
        }
    }
}
