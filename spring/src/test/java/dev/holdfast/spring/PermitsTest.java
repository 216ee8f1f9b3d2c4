package dev.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.PermitLease;
import dev.holdfast.redis.testing.RedisServer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import reactor.core.publisher.Mono;

/** The limit that all instances share. */
class PermitsTest {

    private final AnnotationConfigApplicationContext context = Beans.with(Gateway.class);
    private final Gateway gateway = context.getBean(Gateway.class);
    private final Holdfast holdfast = context.getBean(Holdfast.class);

    @AfterEach
    void close() {
        context.close();
    }

    static class Gateway {

        private final Holdfast holdfast;

        Gateway(Holdfast holdfast) {
            this.holdfast = holdfast;
        }

        @Permits(name = "gateway", limit = 2)
        public int free() {
            return holdfast.semaphore("gateway", 2).availablePermits();
        }

        @Permits(name = "gateway", limitString = "2", policy = Permits.Policy.REJECT)
        public int freeAtOnce(Gateway proxy) {
            return proxy == null ? free() : proxy.freeAtOnce(null);
        }
    }

    @Test
    void aCallHoldsOnePermit() {
        assertThat(gateway.free()).isEqualTo(1);
        assertThat(holdfast.semaphore("gateway", 2).availablePermits()).isEqualTo(2);
    }

    @Test
    void aNestedCallTakesNoSecondPermit() {
        assertThat(gateway.freeAtOnce(gateway)).isEqualTo(1);
    }

    @Test
    void withoutAFreePermitTheCallIsRejectedIfTheAnnotationSaysSo() throws InterruptedException {
        try (PermitLease all = holdfast.semaphore("gateway", 2).acquire(2)) {
            assertThat(all.isHeld()).isTrue();
            assertThatThrownBy(() -> gateway.freeAtOnce(null))
                    .isInstanceOf(BusyException.class)
                    .hasMessageContaining("semaphore 'gateway' was busy");
        }
    }

    static class Patient {
        @Permits(name = "partner", limit = 1, policy = Permits.Policy.REJECT, waitFor = "50ms")
        public void briefly() {}

        @Permits(name = "partner", limit = 1, policy = Permits.Policy.REJECT, waitFor = "1m")
        public Mono<String> patiently() {
            return Mono.just("done");
        }
    }

    @Test
    void aCallWaitsForItsTimeBeforeItIsRejected() throws InterruptedException {
        try (AnnotationConfigApplicationContext beans = Beans.with(Patient.class)) {
            Patient patient = beans.getBean(Patient.class);
            PermitLease only =
                    beans.getBean(Holdfast.class).semaphore("partner", 1).acquire();
            CompletableFuture<String> waiting = patient.patiently().toFuture();
            assertThatThrownBy(patient::briefly)
                    .isInstanceOf(BusyException.class)
                    .hasMessageContaining("busy for 50 ms");
            assertThat(waiting).isNotDone();
            only.release();
            assertThat(waiting.join()).isEqualTo("done");
        }
    }

    static class WaitsAndBlocks {
        @Permits(name = "gateway", limit = 1, waitFor = "1s")
        public void call() {}
    }

    @Test
    void aWaitNeedsThePolicyReject() {
        assertThatThrownBy(() -> Beans.with(WaitsAndBlocks.class))
                .hasMessageContaining("waitFor needs policy = REJECT");
    }

    @Test
    void aLimitIsNeeded() {
        assertThatThrownBy(() -> Beans.with(Unlimited.class))
                .hasStackTraceContaining("either limit or limitString must be given");
    }

    static class Unlimited {
        @Permits(name = "gateway")
        public void call() {}
    }

    static class Limited {
        @Permits(name = "partner", limitString = "${limit}", policy = Permits.Policy.REJECT)
        public void call(Runnable work) {
            work.run();
        }

        @Permits(name = "partner:#{#id}", limitString = "${limit}")
        public Mono<String> ask(long id) {
            return Mono.just("answer");
        }
    }

    private static AnnotationConfigApplicationContext instance(RedisServer server, int limit) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", Map.of("limit", limit)));
        context.registerBean("holdfast", Holdfast.class, () -> Holdfast.connect(server.restrictedUri()));
        context.register(Beans.Client.class, Limited.class);
        context.refresh();
        return context;
    }

    /** How many calls one instance can have at once. */
    private static int calls(AnnotationConfigApplicationContext instance) {
        AtomicInteger calls = new AtomicInteger();
        Limited partner = instance.getBean(Limited.class);
        assertThatThrownBy(() -> callWithin(partner, calls)).isInstanceOf(BusyException.class);
        return calls.get();
    }

    /** Each call on a thread of its own, as nested calls share their permit. */
    private static void callWithin(Limited partner, AtomicInteger calls) {
        partner.call(() -> {
            calls.incrementAndGet();
            try {
                CompletableFuture.runAsync(() -> callWithin(partner, calls), task -> new Thread(task).start())
                        .join();
            } catch (CompletionException e) {
                throw (RuntimeException) e.getCause();
            }
        });
    }

    @Test
    void theLatestDeploymentSetsTheLimitForAll() {
        RedisServer server = RedisServer.shared();
        try (AnnotationConfigApplicationContext old = instance(server, 2)) {
            assertThat(calls(old)).isEqualTo(2);
            try (AnnotationConfigApplicationContext next = instance(server, 3)) {
                assertThat(calls(next)).isEqualTo(3);
                assertThat(calls(old)).isEqualTo(3);
                assertThat(next.getBean(Limited.class).ask(1).block()).isEqualTo("answer");
                assertThat(old.getBean(Limited.class).ask(1).block()).isEqualTo("answer");
            }
            try (AnnotationConfigApplicationContext rolledBack = instance(server, 2)) {
                assertThat(calls(rolledBack)).isEqualTo(2);
                assertThat(calls(old)).isEqualTo(2);
            }
            try (AnnotationConfigApplicationContext next = instance(server, 3)) {
                server.command("FLUSHALL"); // The next caller sets the size.
                assertThat(calls(next)).isEqualTo(3);
                assertThat(next.getBean(Limited.class).ask(1).block()).isEqualTo("answer");
                assertThat(old.getBean(Limited.class).ask(1).block()).isEqualTo("answer");
                assertThat(calls(old)).isEqualTo(3);
                assertThat(calls(next)).isEqualTo(3);
            }
        }
    }

    static class TwoLimits {
        @Permits(name = "gateway", limit = 2)
        public void one() {}

        @Permits(name = "gateway", limit = 3)
        public void other() {}
    }

    @Test
    void twoLimitsForOneNameAreRefused() {
        assertThatThrownBy(() -> Beans.with(TwoLimits.class)).hasStackTraceContaining("they share their permits");
    }
}
