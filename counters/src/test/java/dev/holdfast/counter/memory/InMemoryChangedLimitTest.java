package dev.holdfast.counter.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.Counters;
import dev.holdfast.counter.contract.ChangedLimitContract;
import dev.holdfast.counter.contract.RandomLimitChanges;
import dev.holdfast.counter.rate.Decision;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract, and what the workers of two releases get together, in virtual time. */
@Tag("long")
class InMemoryChangedLimitTest extends ChangedLimitContract implements InMemory {

    private final VirtualTime time = new VirtualTime();
    private long admitted;

    @ParameterizedTest
    @CsvSource({
        "10/1/10,     8/1/8,          60",
        "10/1/10,     100/1/100,      60",
        "10/1/1,      8/1/1,          60",
        "10/1/1,      100/1/20,       60",
        "10/1/20,     8/1/8,          60",
        "10/1/100,    20/1/100,       60",
        "100/60/500,  300/60/300,     1800",
        "60/60/100,   600/60/100,     60",
        "10/1/10,     16/2/16,        60",
        "10/1/10,     480/60/480,     300",
        "600/60/10,   8/1/8,          60",
        "600/60/1,    8/1/1,          60",
        "10/60/1,     8/60/1,         3600",
        "10/60/10,    100/60/100,     3600",
        "10/1/10,     100/3600/100,   600",
        "10/1/10,     36000/3600/10,  60",
        "1/1/1,       3000/3600/3000, 7200",
        "10/60/10,    500/3600/500,   7200",
        "1000/3600/1, 800/3600/1,     7200"
    })
    void waitingWorkersGetAtMostBothLimitsAndAreNotStarved(String one, String other, long seconds) {
        runWorkers(one, other, seconds, Duration.ofDays(1));
    }

    @ParameterizedTest
    @CsvSource({"10/1/10, 8/1/8, 60", "10/1/1, 100/1/20, 60", "7/60/7, 500/3600/500, 3600"})
    void soDoWorkersThatCancelTheirWaits(String one, String other, long seconds) {
        runWorkers(one, other, seconds, Duration.ofSeconds(seconds).dividedBy(60));
    }

    private void runWorkers(String one, String other, long seconds, Duration timeout) {
        try (Counters client = inVirtualTime()) {
            for (int i = 0; i < 32; i++)
                for (String limit : List.of(one, other))
                    work(() -> RateLimiter.on(client, name, limit(limit)), timeout);
            time.advance(Duration.ofSeconds(seconds));
        }
        long first = refill(limit(one), seconds);
        long second = refill(limit(other), seconds);
        assertThat(admitted)
                .isBetween(
                        Math.min(first, second) * 8 / 10,
                        first + second + limit(one).burst() + limit(other).burst());
    }

    @Test
    void aLimitThatIsRetunedForEachCallStaysEnforced() {
        Random random = new Random(1);
        try (Counters client = inVirtualTime()) {
            for (int i = 0; i < 32; i++)
                work(
                        () -> RateLimiter.on(client, name, RateLimit.perSecond(6 + random.nextInt(12))),
                        Duration.ofDays(1));
            time.advance(Duration.ofSeconds(100));
        }
        assertThat(admitted).isBetween(900L, 1_200L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void soDoesOneWhoseCallsNeverWait(int callsPerLimit) {
        Random random = new Random(1);
        try (Counters client = inVirtualTime()) {
            for (int i = 0; i < 5_000 / callsPerLimit; i++) {
                RateLimiter limiter = RateLimiter.on(client, name, RateLimit.perSecond(50 + random.nextInt(101)));
                for (int call = 0; call < callsPerLimit; call++) {
                    if (limiter.tryAcquire().admitted()) admitted++;
                    time.advance(Duration.ofMillis(2));
                }
            }
        }
        assertThat(admitted).as("in 10 s").isBetween(900L, 150 + 1_500L);
    }

    @Test
    void theExcessOfADowngradeTakesNoFreePermitAwayAndIsForgotten() {
        try (Counters client = inVirtualTime()) {
            RateLimiter.on(client, name, limit("10000/3600/10000")).tryAcquire(10_000);
            RateLimiter downgraded = RateLimiter.on(client, name, limit("100/3600/100"));
            RateLimiter upgraded = downgraded.withLimit(limit("200/3600/200"));
            time.advance(Duration.ofSeconds(36));
            assertThat(downgraded.tryAcquire().admitted()).isTrue();
            time.advance(Duration.ofMinutes(30));
            assertThat(List.of(downgraded.availablePermits(), upgraded.availablePermits()))
                    .containsExactly(50L, 100L);
            assertThat(downgraded.tryAcquire(40).admitted()).isTrue();
            assertThat(upgraded.availablePermits()).isEqualTo(10);
            time.advance(Duration.ofMinutes(30));
            assertThat(downgraded.tryAcquire(60).admitted()).isTrue();
            assertThat(upgraded.availablePermits()).isEqualTo(100);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 37", "12, 452", "23, 866", "25, 904"})
    void theExcessOfADowngradeIsRefilledAsTheEarlierLimitWouldHave(int hours, long free) {
        try (Counters client = inVirtualTime()) {
            RateLimiter earlier = RateLimiter.on(client, name, limit("1000/86400/1000"));
            RateLimiter downgraded = earlier.withLimit(limit("100/86400/100"));
            earlier.tryAcquire(1_000);
            for (int hour = 0; hour < hours; hour++) {
                time.advance(Duration.ofHours(1));
                assertThat(downgraded.tryAcquire(4).admitted()).isTrue();
            }
            assertThat(earlier.availablePermits()).isEqualTo(free);
        }
    }

    @Test
    void retuningALimitDoesNotPreserveTheExcessOfADowngrade() {
        try (Counters client = inVirtualTime()) {
            RateLimiter earlier = RateLimiter.on(client, name, limit("10000/3600/10000"));
            earlier.tryAcquire(10_000);
            for (int i = 0; i < 9; i++) {
                time.advance(Duration.ofMinutes(10));
                RateLimiter retuned = earlier.withLimit(limit(i % 2 == 0 ? "100/3600/100" : "110/3600/110"));
                assertThat(retuned.tryAcquire(retuned.availablePermits()).admitted())
                        .isTrue();
            }
            assertThat(earlier.withLimit(limit("1000/3600/1000")).availablePermits())
                    .isBetween(890L, 900L);
        }
    }

    @Test
    void limitsThatTakeTurnsAdmitNoMoreThanTheHighest() {
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            int[] limits = random.ints(2 + random.nextInt(3), 1, 1_001).toArray();
            int[] turns = random.ints(limits.length, 1, 2 << random.nextInt(5)).toArray();
            long highest = Arrays.stream(limits).max().orElseThrow();
            long seconds = 0;
            admitted = 0;
            try (Counters client = inVirtualTime()) {
                for (int i = 0; seconds < 600; i = (i + 1) % limits.length) {
                    RateLimiter limiter = RateLimiter.on(client, name, RateLimit.of(limits[i], Duration.ofMinutes(1)));
                    for (int call = 0; call < turns[i]; call++, seconds += 2) {
                        long free = limiter.availablePermits();
                        if (free > 0 && limiter.tryAcquire(free).admitted()) admitted += free;
                        time.advance(Duration.ofSeconds(2));
                    }
                }
            }
            assertThat(admitted).as("seed %d", seed).isLessThanOrEqualTo(highest + highest * seconds / 60);
        }
    }

    @Test
    void noCallWaitsNeedlesslyAndRetryAfterIsTrue() {
        for (long seed = 0; seed < Long.getLong("holdfast.limits.seeds", 500); seed++) {
            VirtualTime its = new VirtualTime();
            new RandomLimitChanges(new InMemoryCounterStore(its).rates(), its, seed).run(80);
        }
    }

    private static long refill(RateLimit limit, long seconds) {
        return limit.permits() * seconds / limit.period().toSeconds();
    }

    private Counters inVirtualTime() {
        return Counters.builder(new InMemoryCounterStore(time))
                .time(time)
                .callbacks(Runnable::run)
                .build();
    }

    /** Calls again and again until the client is closed, and cancels a wait after the timeout. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback only counts and schedules.
    private void work(Supplier<RateLimiter> limiter, Duration timeout) {
        CompletableFuture<Decision> call = limiter.get().acquireAsync().toCompletableFuture();
        time.schedule(timeout.toNanos(), () -> call.cancel(false));
        call.whenComplete((decision, failure) -> {
            if (failure == null) admitted++;
            if (failure == null || call.isCancelled())
                time.schedule(Duration.ofMillis(20).toNanos(), () -> work(limiter, timeout));
        });
    }
}
