package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.lock.DistributedLock;
import dev.holdfast.lock.DistributedSemaphore;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.Locks;
import dev.holdfast.lock.memory.InMemoryLeaseStore;
import dev.holdfast.lock.spi.LeaseStore;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Calls arrive at a fixed rate, whether or not earlier ones have been answered, and the store is some milliseconds away. No type may
 * build a backlog in the client that grows with the length of the run.
 */
class FixedRateTest {

    private static final int CALLS_PER_SECOND = 2_000;
    private static final long MILLISECOND = Duration.ofMillis(1).toNanos();

    private final VirtualTime time = new VirtualTime();
    private final Executor callbacks = task -> time.schedule(0, task);
    private final List<Throwable> failures = new ArrayList<>();
    private int pending;

    @ParameterizedTest(name = "{0}, {1} ms away")
    @CsvSource({
        "lock, 5",
        "semaphore, 5",
        "semaphore, 20",
        "read lock, 5",
        "read lock, 20",
        "counter, 5",
        "exactly-once counter, 5",
        "bounded counter, 5",
        "rate limiter, 5"
    })
    void theBacklogDoesNotGrow(String type, int roundTrip) {
        Supplier<CompletionStage<?>> call = calls(type, new DistantStore(time, Duration.ofMillis(roundTrip)));

        int early = longestBacklog(call, 2);
        int late = longestBacklog(call, 6);

        // A backlog that grows steadily would be four times as long.
        assertThat(late).isLessThan(2 * early).isLessThan(CALLS_PER_SECOND);
        time.advance(Duration.ofSeconds(1));
        assertThat(pending).isZero();
        assertThat(failures).isEmpty();
    }

    private int longestBacklog(Supplier<CompletionStage<?>> call, int seconds) {
        int longest = 0;
        for (int i = 0; i < seconds * CALLS_PER_SECOND; i++) {
            pending++;
            call.get().whenComplete((result, failure) -> {
                pending--;
                if (failure != null) failures.add(failure);
            });
            time.advance(Duration.ofSeconds(1).dividedBy(CALLS_PER_SECOND));
            longest = Math.max(longest, pending);
        }
        return longest;
    }

    private Supplier<CompletionStage<?>> calls(String type, DistantStore link) {
        Locks locks = Locks.builder(link.to(LeaseStore.class, new InMemoryLeaseStore(time)))
                .time(time)
                .callbacks(callbacks)
                .build();
        Counters counters = Counters.builder(link.to(CounterStore.class, new InMemoryCounterStore(time)))
                .time(time)
                .callbacks(callbacks)
                .build();
        return switch (type) {
            case "lock" -> tries(locks.lock("name"));
            case "read lock" -> tries(locks.readWriteLock("name").readLock());
            case "semaphore" -> {
                // Half of the permits that this load needs.
                DistributedSemaphore semaphore = locks.semaphore("name", 100);
                yield () -> workWith(semaphore.tryAcquireAsync());
            }
            case "counter" -> mix(counters.counter("name"));
            case "exactly-once counter" ->
                mix(counters.counter("name", CounterOptions.defaults().withExactlyOnce(true)));
            case "bounded counter" -> {
                BoundedCounter stock = counters.bounded("name", 0, 100);
                yield () -> time.random().nextBoolean()
                        ? stock.getAsync()
                        : stock.tryAddAsync(time.random().nextBoolean() ? 1 : -1);
            }
            case "rate limiter" ->
                RateLimiter.on(counters, "name", RateLimit.of(1_000, Duration.ofSeconds(1)))::tryAcquireAsync;
            default -> throw new IllegalArgumentException(type);
        };
    }

    private Supplier<CompletionStage<?>> tries(DistributedLock lock) {
        return () -> workWith(lock.tryAcquireAsync());
    }

    private Supplier<CompletionStage<?>> mix(AtomicCounter counter) {
        return () -> time.random().nextBoolean() ? counter.getAsync() : counter.incrementAsync();
    }

    /** A granted lease is held for 50 to 150 ms. */
    private CompletionStage<?> workWith(CompletionStage<? extends Optional<? extends Lease>> acquisition) {
        return acquisition.thenAccept(granted -> granted.ifPresent(lease ->
                time.schedule(time.random().nextLong(50 * MILLISECOND, 150 * MILLISECOND), lease::releaseAsync)));
    }
}
