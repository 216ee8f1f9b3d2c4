package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.testing.FaultyStore;
import dev.holdfast.lock.testing.FaultyStore.Fault;
import dev.holdfast.lock.testing.FaultyStore.Verb;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Dependents of asynchronous calls that block, on the default executor. */
@Timeout(120)
class SlowHandlerTest {

    private final VirtualTime time = new VirtualTime();
    private final FaultyStore wire = new FaultyStore(new InMemoryLeaseStore(time));
    private final Locks locks = Locks.builder(wire).time(time).build();
    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();
    private final AtomicInteger entered = new AtomicInteger();

    @AfterEach
    void unblock() {
        testEnded.complete(true);
    }

    /** Fails so many acquisitions at once, after their handlers are attached. */
    private CompletableFuture<Void> fail(int calls, Runnable handler) {
        wire.fault(Verb.ACQUIRE, Fault.REFUSED);
        List<CompletableFuture<?>> handled = new ArrayList<>();
        for (int i = 0; i < calls; i++)
            handled.add(locks.lock("n" + i).acquireAsync().toCompletableFuture().handle((lease, failure) -> {
                entered.incrementAndGet();
                handler.run();
                return true;
            }));
        wire.fault(Verb.ACQUIRE, Fault.FORBIDDEN);
        time.advance(Duration.ofSeconds(1));
        return CompletableFuture.allOf(handled.toArray(CompletableFuture<?>[]::new));
    }

    @Test
    void blockedHandlersTakeFewThreadsAndDelayNoLoss() throws Exception {
        LockLease held = locks.lock("held").acquire();
        CompletableFuture<?> lost = held.whenLost().toCompletableFuture();
        CompletableFuture<Void> handled = fail(3000, testEnded::join);
        wire.fault(Verb.RENEW, Fault.SILENT);
        time.advance(Duration.ofMinutes(1));
        lost.get(60, TimeUnit.SECONDS);
        Awaitility.await().until(() -> entered.get() >= 64);
        assertThat(entered).hasValueLessThan(1000);
        unblock();
        handled.get(60, TimeUnit.SECONDS);
    }

    @Test
    void handlersThatBlockOnAnotherAsynchronousCallDoNotDeadlock() throws Exception {
        CompletableFuture<Boolean> allFailed = new CompletableFuture<>();
        CompletableFuture<Void> handled = fail(300, () -> {
            allFailed.join();
            locks.lock("inner")
                    .acquireAsync()
                    .toCompletableFuture()
                    .handle((lease, failure) -> true)
                    .join();
        });
        allFailed.complete(true);
        handled.get(60, TimeUnit.SECONDS);
        assertThat(entered).hasValue(300);
    }
}
