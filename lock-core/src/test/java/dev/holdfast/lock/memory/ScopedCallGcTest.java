package dev.holdfast.lock.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.testing.Trampoline;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The lease of {@code withLockAsync} is renewed for exactly as long as its work can still end. */
class ScopedCallGcTest {

    private final VirtualTime time = new VirtualTime();
    private final Locks locks = Locks.builder(new InMemoryLeaseStore(time))
            .time(time)
            .callbacks(new Trampoline())
            .build();

    private boolean isFree(String name) {
        return locks.lock(name).tryAcquire().map(Lease::release).isPresent();
    }

    @Test
    void aDroppedTaskLosesItsLockAndRunningWorkDoesNot() {
        CompletableFuture<String> work = new CompletableFuture<>();
        locks.lock("running").withLockAsync(Duration.ZERO, lease -> work);
        CompletionStage<String> kept = locks.lock("dropped").withLockAsync(Duration.ZERO, task -> {}, lease -> work);
        assertThat(isFree("dropped")).isFalse();
        for (int i = 0; i < 20 && !isFree("dropped"); i++) {
            System.gc();
            time.advance(Duration.ofMinutes(2));
        }
        assertThat(isFree("dropped")).isTrue();
        assertThat(kept).isNotDone();
        assertThat(isFree("running")).isFalse();
        work.complete("done");
        assertThat(isFree("running")).isTrue();
    }
}
