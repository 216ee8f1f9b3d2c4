package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.CounterOverflowException;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.NotANumberException;
import dev.holdfast.redis.Keys;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RecordingTransport;
import dev.holdfast.redis.testing.RedisServer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Additions to many counters at a time, which go together in few commands. */
@Timeout(120)
@Tag("long")
class RedisManyCountersTest extends RealClients {

    private static final int MANY = 3_000;

    private final String prefix = "many-" + UUID.randomUUID() + ":";
    private final RedisServer server = RedisServer.shared();
    private final RecordingTransport recorded =
            new RecordingTransport(closing(ClientLibrary.chosen().connect(server.uri())));
    private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);
    private final Counters counters = closing(Counters.on(
            RedisCounterStore.over(new Intercepting(recorded, send -> released.thenCompose(now -> send.get())))));

    private List<CompletionStage<Long>> addToAll(int delta) {
        List<CompletionStage<Long>> sums = new ArrayList<>();
        released = new CompletableFuture<>();
        for (int i = 0; i < MANY; i++) sums.add(counters.counter(prefix + i).addAsync(i % 2 == 0 ? delta : -delta));
        released.complete(null);
        return sums;
    }

    private static long get(CompletionStage<Long> sum) {
        return sum.toCompletableFuture().join();
    }

    @Test
    void eachCounterHasItsOwnSum() {
        addToAll(5).forEach(RedisManyCountersTest::get);
        List<CompletionStage<Long>> sums = addToAll(2);
        for (int i = 0; i < MANY; i++) assertThat(get(sums.get(i))).isEqualTo(i % 2 == 0 ? 7 : -7);
        assertThat(counters.counter(prefix + 2_999).get()).isEqualTo(-7);
        assertThat(recorded.sent()).anyMatch(sent -> sent.keys().size() > 1);
        assertThat(recorded.sent()).hasSizeLessThan(MANY);
    }

    @Test
    void whatFailsAtOneCounterConcernsNoOther() {
        server.command("SET", Keys.of(prefix + 2_000, "count"), "many");
        server.command("SET", Keys.of(prefix + 2_002, "count"), Long.toString(Long.MAX_VALUE - 1));
        server.command("SET", Keys.of(prefix + 2_004, "count"), Long.toString(Long.MAX_VALUE - 9));
        List<CompletionStage<Long>> sums = addToAll(5);
        for (int i = 0; i < MANY; i++)
            if (i < 2_000 || i > 2_004) assertThat(get(sums.get(i))).isEqualTo(i % 2 == 0 ? 5 : -5);
        assertThat(failure(sums.get(2_000))).isInstanceOf(NotANumberException.class);
        assertThat(failure(sums.get(2_002))).isInstanceOf(CounterOverflowException.class);
        assertThat(get(sums.get(2_004))).isEqualTo(Long.MAX_VALUE - 4);
    }

    private static Throwable failure(CompletionStage<Long> sum) {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        sum.whenComplete((value, cause) -> failure.complete(cause));
        Throwable cause = failure.join();
        return cause.getCause() == null ? cause : cause.getCause();
    }
}
