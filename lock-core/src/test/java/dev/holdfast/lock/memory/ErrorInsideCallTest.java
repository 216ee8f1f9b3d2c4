package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.testing.FailingTime;
import dev.holdfast.lock.testing.FailingTime.InjectedError;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Throws an {@link Error} at each use of the clock in turn, while a call acquires and releases. */
@Timeout(120)
class ErrorInsideCallTest {

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    enum Call {
        LOCK(locks -> locks.lock("a").acquireAsync()),
        PLAIN(locks -> locks.plainLock("a").acquireAsync()),
        PERMIT(locks -> locks.semaphore("a", 1).acquireAsync()),
        WRITE(locks -> locks.readWriteLock("a").writeLock().acquireAsync()),
        ALL(locks -> locks.all("a", "b").acquireAsync());

        private final Function<Locks, CompletionStage<? extends Lease>> acquire;

        Call(Function<Locks, CompletionStage<? extends Lease>> acquire) {
            this.acquire = acquire;
        }

        CompletableFuture<?> on(Locks locks) {
            try {
                return acquire.apply(locks).thenCompose(Lease::releaseAsync).toCompletableFuture();
            } catch (InjectedError e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theCallEndsAndTheNextOneWorks(Call call) {
        List<String> faults = new ArrayList<>();
        for (boolean busy : List.of(false, true)) {
            for (int number = 1; ; number++) {
                VirtualTime time = new VirtualTime();
                FailingTime failing = new FailingTime(time);
                InMemoryLeaseStore store = new InMemoryLeaseStore(time);
                // As in a thread pool, what a task throws reaches nobody.
                Executor callbacks = task -> time.schedule(0, new FutureTask<>(task, true));
                Locks locks =
                        Locks.builder(store).time(failing).callbacks(callbacks).build();
                Locks other =
                        Locks.builder(store).time(time).callbacks(callbacks).build();
                CompletionStage<? extends Lease> held = busy ? call.acquire.apply(other) : new CompletableFuture<>();
                time.settle();
                failing.failCall(number);
                CompletableFuture<?> first = call.on(locks);
                time.advance(Duration.ofMillis(100));
                held.thenAccept(Lease::releaseAsync);
                time.advance(Duration.ofSeconds(5));
                if (!failing.hasFailed()) break;
                // A grant that the client could not record expires with its lease.
                time.advance(Duration.ofMinutes(1));
                CompletableFuture<?> next = call.on(locks);
                time.advance(Duration.ofSeconds(5));
                String where = (busy ? "busy" : "free") + ", call " + number;
                if (!first.isDone()) faults.add(where + ": hangs");
                if (!next.isDone() || next.isCompletedExceptionally()) faults.add(where + ": the next one fails");
            }
        }
        assertThat(faults).isEmpty();
    }
}
