package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.BufferedCounter;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.Reservation;
import dev.holdfast.counter.id.IdOptions;
import dev.holdfast.counter.id.IdSequence;
import dev.holdfast.counter.idempotency.IdempotencyGuard;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.counter.sequence.Sequencer;
import dev.holdfast.counter.version.VersionedValue;
import dev.holdfast.counter.window.WindowedCounter;
import dev.holdfast.lock.testing.PoolWorker;
import dev.holdfast.redis.testing.SharedRedis;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Blocking calls on workers of the common fork/join pool, where the JDK's own futures run the tasks of others meanwhile. */
@Timeout(120)
@Tag("long")
class RedisCountingWorkersTest extends RealClients {

    private final Counters counters = client(SharedRedis.chosen().uri());

    @BeforeEach
    void needsTheCommonPool() {
        PoolWorker.assumeCommonPool();
    }

    @Test
    void noBlockingCallRunsTasksOfOthers() throws Exception {
        AtomicCounter counter = counters.counter("c");
        BoundedCounter bounded = counters.bounded("b", 0, 100);
        BufferedCounter buffered = counters.buffered("w");
        bounded.tryAdd(50);
        Reservation reservation = bounded.reserve(1, Duration.ofMinutes(1)).orElseThrow();
        IdSequence ids = IdSequence.on(counters, "ids", IdOptions.strict());
        RateLimiter limiter = RateLimiter.on(counters, "rate", RateLimit.perSecond(50));
        IdempotencyGuard<String> guard = IdempotencyGuard.on(counters, Codec.text());
        Sequencer<String> sequencer = Sequencer.on(counters, "events", Codec.text(), event -> {});
        VersionedValue<String> value = VersionedValue.on(counters, "value", Codec.text());
        WindowedCounter window = WindowedCounter.on(counters, "window", Duration.ofMinutes(1));
        Map<String, Callable<?>> calls = new LinkedHashMap<>();
        calls.put("increment", counter::increment);
        calls.put("get", counter::get);
        calls.put("tryAdd", () -> bounded.tryAdd(1));
        calls.put("reserve", () -> bounded.reserve(1, Duration.ofMinutes(1)));
        calls.put("commit", reservation::commit);
        calls.put("flush", () -> {
            buffered.increment();
            buffered.flush();
            return null;
        });
        calls.put("next id", ids::next);
        calls.put("tryAcquire", () -> limiter.tryAcquire(50));
        calls.put("tryAcquire for a time", () -> limiter.tryAcquire(1, Duration.ofSeconds(9)));
        calls.put("once", () -> guard.once("key", () -> "done"));
        calls.put("offer", () -> sequencer.offer(1, "event"));
        calls.put("update", () -> value.update(before -> "text"));
        calls.put("window", () -> window.add(1));
        calls.put("close", () -> {
            counters.close();
            return null;
        });
        for (Map.Entry<String, Callable<?>> call : calls.entrySet())
            assertThat(PoolWorker.strangersDuring(call.getValue()))
                    .as(call.getKey())
                    .isZero();
    }
}
