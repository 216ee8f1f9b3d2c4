package dev.holdfast.counter.rate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.counter.Counters;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.counter.spi.RateStore;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A user's store that implements only the abstract methods of the released interface. */
class CustomRateStoreTest {

    private static final class Unlimited implements RateStore {

        @Override
        public CompletionStage<Reply> take(Take take) {
            return CompletableFuture.completedFuture(new Taken(0, Span.ZERO, "", ""));
        }

        @Override
        public CompletionStage<Boolean> giveBack(String name, Taken taken) {
            return CompletableFuture.completedFuture(false);
        }
    }

    @Test
    void itAdmitsAsBeforeAndRefusesAReset() {
        CounterStore store = (CounterStore) Proxy.newProxyInstance(
                CounterStore.class.getClassLoader(),
                new Class<?>[] {CounterStore.class},
                (proxy, method, arguments) -> method.getName().equals("rates") ? new Unlimited() : null);
        try (Counters counters = Counters.builder(store).build()) {
            RateLimiter limiter = RateLimiter.on(counters, "r", RateLimit.perSecond(1));
            assertThat(limiter.tryAcquire().admitted()).isTrue();
            assertThatThrownBy(limiter::reset)
                    .isInstanceOf(UnsupportedOperationException.class)
                    .hasMessageContaining("does not reset rate limiters");
        }
    }
}
