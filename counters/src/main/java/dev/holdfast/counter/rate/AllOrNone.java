package dev.holdfast.counter.rate;

import dev.holdfast.counter.spi.RateStore.Taken;
import dev.holdfast.counter.spi.Steps;
import dev.holdfast.lock.internal.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One call to several rate limiters, which is admitted by all of them or takes nothing. */
final class AllOrNone {

    private AllOrNone() {}

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the failure
    static CompletableFuture<Decision> begin(List<RateLimiter> limiters) {
        List<Admission> asked = new ArrayList<>();
        for (RateLimiter limiter : limiters) asked.add(limiter.begin(1, 0));
        CompletableFuture<Decision> outcome = new CompletableFuture<>();
        CompletableFuture.allOf(asked.toArray(Admission[]::new))
                .whenComplete((all, failure) -> settle(limiters, asked, failure, outcome));
        return outcome;
    }

    private static void settle(
            List<RateLimiter> limiters,
            List<Admission> asked,
            @Nullable Throwable failure,
            CompletableFuture<Decision> outcome) {
        Decision sum = failure == null ? together(asked) : null;
        if (sum == null || !sum.admitted()) giveBack(limiters, asked);
        if (sum != null) outcome.complete(sum);
        else outcome.completeExceptionally(Steps.cause(Objects.requireNonNull(failure)));
    }

    private static void giveBack(List<RateLimiter> limiters, List<Admission> asked) {
        for (int i = 0; i < asked.size(); i++) {
            Taken taken = asked.get(i).taken();
            if (taken != null) limiters.get(i).giveBack(taken);
        }
    }

    private static Decision together(List<Admission> asked) {
        boolean admitted = true;
        long remaining = Long.MAX_VALUE;
        Duration retryAfter = Duration.ZERO;
        Duration resetAfter = Duration.ZERO;
        for (Admission each : asked) {
            Decision decision = Blocking.result(each);
            admitted &= decision.admitted();
            remaining = Math.min(remaining, decision.remaining());
            retryAfter = later(retryAfter, decision.retryAfter());
            resetAfter = later(resetAfter, decision.resetAfter());
        }
        return new Decision(admitted, remaining, retryAfter, resetAfter);
    }

    private static Duration later(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? other : one;
    }
}
