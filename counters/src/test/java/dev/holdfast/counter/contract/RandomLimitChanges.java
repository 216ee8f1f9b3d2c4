package dev.holdfast.counter.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.spi.RateStore;
import dev.holdfast.counter.spi.RateStore.Pace;
import dev.holdfast.counter.spi.RateStore.Refused;
import dev.holdfast.counter.spi.RateStore.Reply;
import dev.holdfast.counter.spi.RateStore.Span;
import dev.holdfast.counter.spi.RateStore.Take;
import dev.holdfast.counter.spi.RateStore.Taken;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A seeded sequence of calls, cancellations and resets under three limits of one name, in virtual time. It checks after each call
 * that the call waits only for its own permits and for calls that really wait, and that {@code retryAfter} is true.
 */
public final class RandomLimitChanges {

    private static final List<RateLimit> LIMITS = Stream.of(
                    "10/1/10",
                    "10/1/100",
                    "8/1/8",
                    "3/1/1",
                    "7/3/5",
                    "100/1/20",
                    "60/60/600",
                    "600/60/600",
                    "6000/60/6000",
                    "100/3600/1000",
                    "100/3600/100",
                    "2000/3600/2000",
                    "7/3600/3",
                    "1000/86400/1000")
            .map(ChangedLimitContract::limit)
            .toList();

    private static final long FOR_EVER = Duration.ofDays(365).toNanos() / 1_000;

    /** Times are rounded to whole microseconds when the pace changes. */
    private static final long ROUNDING = 2;

    private record Call(Taken taken, long admission) {}

    private final RateStore store;
    private final VirtualTime time;
    private final String name;
    private final Random random;
    private final boolean cancels;
    private final List<RateLimit> limits = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private RateLimit limit;
    private long now;

    /** Prepares the sequence of a seed, on a store that runs in that time. */
    public RandomLimitChanges(RateStore store, VirtualTime time, long seed) {
        this.store = store;
        this.time = time;
        this.name = "seed " + seed;
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.cancels = random.nextInt(4) > 0;
        for (int i = 0; i < 3; i++) limits.add(any(LIMITS));
        this.limit = limits.get(0);
    }

    /** Runs so many steps. */
    public void run(int steps) {
        for (int step = 0; step < steps; step++) {
            advance(1
                    + (random.nextInt(4) == 0
                            ? random.nextLong(3 * length(any(limits), 1).micros())
                            : 0));
            if (random.nextInt(3) == 0) limit = any(limits);
            int kind = random.nextInt(100);
            if (kind < 70 || !cancels) call();
            else if (kind < 94) giveBack(1);
            else if (kind < 99) giveBack(calls.size());
            else reset();
        }
    }

    private void call() {
        long permits = random.nextInt(4) == 0 ? 1 + random.nextLong(limit.burst()) : 1;
        long longestWait = any(List.of(0L, 1_000L, FOR_EVER, FOR_EVER, FOR_EVER));
        Take take = new Take(name, pace(limit), length(limit, permits), length(limit, limit.burst()), longestWait);
        if (!(take(take) instanceof Refused refused) || random.nextInt(3) > 0) return;
        // Between waiting calls, the time of a cancelled one may have to be reserved in advance.
        if (cancels && queue() > 0) return;
        advance(refused.delay());
        check(take(take) instanceof Taken taken && taken.delay() == 0, "admitted after retryAfter");
    }

    private Reply take(Take take) {
        store.usage(name, take.pace(), take.capacity());
        Reply reply = store.take(take).toCompletableFuture().join();
        history.add(now + ": " + limit + ", " + take + ": " + reply);
        long delay = reply instanceof Taken taken ? taken.delay() : ((Refused) reply).delay();
        check(delay <= queue() + take.cost().micros() + excessOfALargerBurst() + ROUNDING, "no needless wait");
        if (reply instanceof Taken taken) calls.add(new Call(taken, now + delay));
        return reply;
    }

    /** How long the last call that really waits has to wait. */
    private long queue() {
        return calls.stream().mapToLong(call -> call.admission - now).reduce(0, Math::max);
    }

    /** If only the burst is lowered, its excess is refilled first. */
    private long excessOfALargerBurst() {
        return limits.stream()
                .filter(other -> pace(other).equals(pace(limit)) && other.burst() > limit.burst())
                .mapToLong(other -> length(limit, other.burst() - limit.burst()).micros())
                .reduce(0, Math::max);
    }

    /** Cancels waiting calls, or gives the permits of admitted ones back. */
    private void giveBack(int most) {
        Collections.shuffle(calls, random);
        for (int i = 0; i < most && !calls.isEmpty(); i++) {
            Taken taken = calls.remove(calls.size() - 1).taken;
            boolean given = store.giveBack(name, taken).toCompletableFuture().join();
            history.add(now + ": give back " + taken + ": " + given);
        }
    }

    private void reset() {
        store.reset(name).toCompletableFuture().join();
        history.add(now + ": reset");
    }

    private void advance(long micros) {
        now += micros;
        time.advance(Duration.of(micros, ChronoUnit.MICROS));
    }

    private void check(boolean holds, String rule) {
        assertThat(holds)
                .as(() -> name + ": " + rule + ", after\n" + String.join("\n", history))
                .isTrue();
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private static Pace pace(RateLimit limit) {
        return new Pace(limit.permits(), limit.period().toNanos() / 1_000);
    }

    private static Span length(RateLimit limit, long permits) {
        long parts = permits * pace(limit).period();
        return new Span(parts / limit.permits(), parts % limit.permits());
    }
}
