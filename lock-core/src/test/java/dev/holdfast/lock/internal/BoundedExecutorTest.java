package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.spi.TimeSource;
import dev.holdfast.lock.testing.FailingTime;
import dev.holdfast.lock.testing.FailingTime.InjectedError;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An {@link Error} in {@code execute}, while the only thread is blocked. */
@Timeout(60)
class BoundedExecutorTest {

    private final FailingTime time = new FailingTime(TimeSource.system());
    private final BoundedExecutor executor = new BoundedExecutor(1);
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final AtomicBoolean rejectedRan = new AtomicBoolean();

    @BeforeEach
    void blockTheThreadAndRejectATask() throws ReflectiveOperationException {
        Field clock = BoundedExecutor.class.getDeclaredField("time");
        clock.setAccessible(true);
        clock.set(executor, time);
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        executor.execute(() -> {
            blocked.complete(true);
            unblocked.join();
        });
        blocked.join();
        time.failCall(1);
        assertThatThrownBy(() -> executor.execute(() -> rejectedRan.set(true))).isInstanceOf(InjectedError.class);
    }

    @AfterEach
    void unblock() {
        unblocked.complete(true);
    }

    @Test
    void theRejectedTaskDoesNotRun() throws Exception {
        unblock();
        CompletableFuture.runAsync(() -> {}, executor).get(20, TimeUnit.SECONDS);
        assertThat(rejectedRan).isFalse();
    }

    @Test
    void theNextTaskStillGetsAnAdditionalThread() throws Exception {
        assertThat(CompletableFuture.supplyAsync(() -> "ran", executor).get(20, TimeUnit.SECONDS))
                .isEqualTo("ran");
    }
}
