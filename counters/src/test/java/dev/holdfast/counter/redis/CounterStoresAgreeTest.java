package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.Counters;
import dev.holdfast.counter.memory.InMemoryCounterStore;
import dev.holdfast.counter.spi.CounterStore;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.ClockedServer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Differential test: {@link RandomCalls} have equal results and equal exceptions in memory and on Redis.
 * {@code -Dholdfast.agreement.seeds=N} runs more seeds.
 */
@Tag("slow") // which client library makes no difference
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CounterStoresAgreeTest {

    /** Just after midnight, a window's bucket has begun on Redis, as it has in a new store in memory. */
    private static final long START = Instant.parse("2028-01-01T00:01:00Z").toEpochMilli();

    @AutoClose
    private final ClockedServer server = ClockedServer.start();

    private Duration ahead = Duration.ZERO;

    @ParameterizedTest
    @EnumSource
    void resultsAgree(RandomCalls calls) {
        try (RedisTransport transport = ClientLibrary.chosen().connect(server.uri())) {
            for (long seed = 0; seed < Long.getLong("holdfast.agreement.seeds", 15); seed++) {
                List<String> memory = run(calls, seed, InMemoryCounterStore::new, passed -> {});
                resetServer();
                List<String> redis = run(calls, seed, time -> RedisCounterStore.over(transport), this::advanceServer);
                int line = 0;
                while (line < redis.size() - 1 && redis.get(line).equals(memory.get(line))) line++;
                assertThat(memory.get(line))
                        .as(
                                "%s in memory, seed %d, after%n%s%n",
                                calls, seed, String.join("\n", redis.subList(0, line)))
                        .isEqualTo(redis.get(line));
            }
        }
    }

    private static List<String> run(
            RandomCalls calls, long seed, Function<VirtualTime, CounterStore> stores, Consumer<Duration> passed) {
        VirtualTime time = new VirtualTime();
        time.jumpWall(Duration.ofMillis(START - time.wallMillis()));
        try (CounterStore store = stores.apply(time);
                Counters client =
                        Counters.builder(store).patience(Duration.ofSeconds(20)).build()) {
            return calls.transcript(new SeededRun(client, seed, time, passed));
        }
    }

    private void resetServer() {
        server.command("FLUSHALL");
        ahead = Duration.ofMillis(START - System.currentTimeMillis());
        server.setClock(ahead);
    }

    private void advanceServer(Duration time) {
        ahead = ahead.plus(time);
        server.setClock(ahead);
    }
}
