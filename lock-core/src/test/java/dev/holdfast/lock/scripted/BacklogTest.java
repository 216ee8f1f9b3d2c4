package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.EngineAccess;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import dev.holdfast.lock.spi.Kind;
import dev.holdfast.lock.spi.OwnerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A backlog so long that a walk of the queue for each grant would take many minutes. */
@Tag("long")
class BacklogTest extends Scripted {

    private static final int CALLERS = 150_000;

    private int replies;
    private OwnerId queued;

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "SEMAPHORE", "READ"})
    void callersAreServedInOrderAmongTimeoutsAndCancellations(Kind kind) {
        List<CompletableFuture<? extends Optional<? extends Lease>>> calls = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            calls.add(call(kind, i % 3 == 1 ? millis(10) : Duration.ofHours(1)));
            replyToAll();
        }
        after(millis(10));
        for (int i = 0; i < CALLERS; i += 3) {
            assertThat(calls.get(i + 1).getNow(null)).isEmpty();
            calls.get(i + 2).cancel(true);
            assertThat(calls.get(i).isDone()).isFalse();
            store.message(NAME, queued, i + 1L);
            replyToAll();
            Lease lease = calls.get(i).getNow(null).orElseThrow();
            // Too long for a local hand-over.
            after(millis(13));
            lease.releaseAsync();
            replyToAll();
        }
        assertThat(EngineAccess.names(locks)).isZero();
    }

    private CompletableFuture<? extends Optional<? extends Lease>> call(Kind kind, Duration timeout) {
        if (kind == Kind.SEMAPHORE)
            return locks.semaphore(NAME, 50).tryAcquireAsync(timeout).toCompletableFuture();
        return (kind == Kind.LOCK
                        ? locks.lock(NAME)
                        : locks.readWriteLock(NAME).withOptions(MANUAL).readLock())
                .tryAcquireAsync(timeout)
                .toCompletableFuture();
    }

    /** Each owner is queued by its first request, and granted by its second. */
    private void replyToAll() {
        while (!store.all.isEmpty()) {
            Question request = store.next(store.all.remove(0).verb());
            if (request.verb().equals("leave")) request.is(true);
            else if (request.next() == null && request.owner().equals(queued)) request.granted(++replies);
            else {
                queued = request.next() == null ? request.owner() : request.next();
                request.busy(0, LEASE);
            }
        }
    }
}
