package dev.holdfast.saga;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.Codec;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A saga in a child JVM that gets a real SIGTERM. */
@Tag("long")
class SagaSigtermTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void aStepThatFailsInTheShutdownIsResumedAndNotCompensated() throws IOException {
        try (ChildJvm jvm = ChildJvm.start(null, ChildJvm.SHORT_LIVED, Shop.class)) {
            jvm.await("shipping", PATIENCE);
            // Unlike ChildJvm.terminate(), this keeps the output open.
            ProcessHandle.of(jvm.pid()).orElseThrow().destroy();
            assertThat(jvm.await("run", PATIENCE)).startsWith("java.lang.InterruptedException");
            assertThat(jvm.await("recovery", PATIENCE)).isEqualTo("{order=Completed[context=paid]}");
        }
    }

    /** Its shutdown hook closes a connection pool under a step without an interrupt, as Spring's does, and then plays the next instance. */
    static final class Shop {

        private static final Locks LOCKS = Locks.on(new InMemoryLeaseStore());
        private static final Counters COUNTERS = Counters.on(new InMemoryCounterStore());
        private static final CompletableFuture<String> POOL_CLOSED = new CompletableFuture<>();
        private static final CompletableFuture<String> RUN_ENDED = new CompletableFuture<>();

        private Shop() {}

        public static void main(String[] args) {
            Runtime.getRuntime().addShutdownHook(new Thread(Shop::shutDown));
            try {
                RUN_ENDED.complete(runner(Shop::ship).run("order", "new").toString());
            } catch (InterruptedException e) {
                RUN_ENDED.complete(e.toString());
            }
        }

        private static String ship(String order, Saga.StepCall call) throws SQLException {
            System.out.println("shipping");
            throw new SQLException(POOL_CLOSED.join());
        }

        private static void shutDown() {
            POOL_CLOSED.complete("the pool is closed");
            System.out.println("run " + RUN_ENDED.join());
            try {
                System.out.println("recovery " + runner((order, call) -> order).resumeAll());
            } catch (InterruptedException e) {
                System.out.println("recovery " + e);
            }
        }

        private static SagaRunner<String> runner(Saga.Action<String> ship) {
            Saga<String> saga = Saga.named("checkout", Codec.text())
                    .step("charge", (order, call) -> "paid", Saga.Compensation.none())
                    .step("ship", ship, Saga.Compensation.none())
                    .build();
            return SagaRunner.on(LOCKS, COUNTERS, saga);
        }
    }
}
