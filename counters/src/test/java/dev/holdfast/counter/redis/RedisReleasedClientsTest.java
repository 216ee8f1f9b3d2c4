package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.Codec;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.Reservation;
import dev.holdfast.counter.Reservation.Settlement;
import dev.holdfast.counter.idempotency.IdempotencyGuard;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.counter.rate.TakenPermits;
import dev.holdfast.counter.sequence.Offered;
import dev.holdfast.counter.sequence.Sequencer;
import dev.holdfast.counter.spi.SequenceStore.Stream;
import dev.holdfast.counter.window.WindowedCounter;
import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients of the first releases share a server with this one: their scripts, as those releases send them, on what this
 * one keeps, and the other way round.
 */
@Tag("slow") // which client library makes no difference
@Tag("long")
class RedisReleasedClientsTest extends RealClients {

    private final RedisServer server = shared();
    private final Counters client = client(server.uri());

    /** Runs a script of an earlier release; the answer without the request's number. */
    private List<String> released(String script, List<String> keys, String... args) throws IOException {
        List<String> words = new ArrayList<>();
        try (InputStream text = getClass().getResourceAsStream("released/" + script)) {
            words.addAll(List.of(
                    "EVAL",
                    new String(Objects.requireNonNull(text).readAllBytes(), StandardCharsets.UTF_8),
                    Integer.toString(keys.size())));
        }
        words.addAll(keys);
        words.addAll(List.of(args));
        words.add("request");
        List<String> answer =
                server.command(words.toArray(String[]::new)).lines().toList();
        assertThat(answer).last().isEqualTo("request");
        return answer.subList(0, answer.size() - 1);
    }

    @Test
    void aStreamIsHandledByBoth() throws Exception {
        List<String> stream = List.of("holdfast:{s}:sequence");
        List<String> handled = new ArrayList<>();
        try (Sequencer<String> sequencer =
                Sequencer.on(client, "s", Codec.text(), event -> handled.add(event.event()))) {
            assertThat(sequencer.offer(2, "b")).isEqualTo(Offered.BUFFERED);
            client.store()
                    .sequences()
                    .backlog(new Stream("s", 1))
                    .toCompletableFuture()
                    .join();
            assertThat(released("sequence_take.lua", stream, "1", "old", "1000"))
                    .startsWith("idle", "1");
            assertThat(sequencer.offer(1, "a")).isEqualTo(Offered.HANDED_ON);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> sequencer.expected() == 3
                            && server.command("HEXISTS", stream.get(0), "owner").equals("0"));
            server.command("HSET", stream.get(0), "3", "c", "4", "d");
            assertThat(released("sequence_take.lua", stream, "1", "old", "1000"))
                    .contains("turn", "3", "c");
            assertThat(sequencer.offer(5, "e")).isEqualTo(Offered.BUFFERED);
            assertThat(released("sequence_done.lua", stream, "1", "old", "3", "1", "0"))
                    .contains("turn", "4", "d");
        }
        assertThat(handled).containsExactly("a", "b");
    }

    @Test
    void aStreamThatAnEarlierReleaseLetsExpireIsKeptByAnOfferWithoutAnExpiry() throws Exception {
        List<String> stream = List.of("holdfast:{s}:sequence");
        assertThat(released("sequence_offer.lua", stream, "1", "2", "b", "10", "3600000"))
                .containsExactly("buffered", "1");
        assertThat(Long.parseLong(server.command("PTTL", stream.get(0)))).isPositive();
        client.store()
                .sequences()
                .offer(new Stream("s", 1), 1, "a", 10)
                .toCompletableFuture()
                .join();
        assertThat(server.command("PTTL", stream.get(0))).isEqualTo("-1");
        assertThat(released("sequence_take.lua", stream, "1", "old", "60000")).contains("turn", "a");
        assertThat(released("sequence_done.lua", stream, "1", "old", "1", "60000", "3600000"))
                .contains("turn", "b");
        assertThat(Long.parseLong(server.command("PTTL", stream.get(0)))).isPositive();
    }

    @Test
    void withTheAclOfAnEarlierReleaseAnOfferSucceedsAndLeavesTheTtl() throws Exception {
        List<String> stream = List.of("holdfast:{s}:sequence");
        released("sequence_offer.lua", stream, "1", "3", "c", "10", "3600000");
        server.command("ACL", "SETUSER", "earlier", "reset", "on", ">secret", "~*", "&*", "+@all", "-persist");
        try (Sequencer<String> sequencer =
                Sequencer.on(client(server.uri("earlier", "secret")), "s", Codec.text(), event -> {})) {
            assertThat(sequencer.offer(1, "a")).isEqualTo(Offered.HANDED_ON);
        } finally {
            server.command("ACL", "DELUSER", "earlier");
        }
        assertThat(Long.parseLong(server.command("PTTL", stream.get(0)))).isPositive();
    }

    @Test
    @DisplayName("A key that is done without a result is done for earlier releases too, with an empty one")
    void aKeyIsKeptForBoth() throws Exception {
        IdempotencyGuard<String> guard = IdempotencyGuard.on(client, Codec.text());
        guard.once("none", () -> null);
        assertThat(released("claim_take.lua", List.of("holdfast:{none}:claim"), "old", "1000"))
                .startsWith("finished");
        List<String> key = List.of("holdfast:{k}:claim");
        String token = released("claim_take.lua", key, "old", "60000").get(1);
        assertThat(released("claim_complete.lua", key, "old", token, "done", "60000"))
                .containsExactly("mine", token);
        assertThat(guard.once("k", () -> "again")).isEqualTo("done");
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        guard.onceAsync("mine", () -> {
            begun.complete(null);
            return work;
        });
        begun.join();
        assertThat(released("claim_take.lua", List.of("holdfast:{mine}:claim"), "old", "1000"))
                .startsWith("busy");
    }

    @Test
    void aReservationIsSettledByBoth() throws Exception {
        client.counter("c").initialize(10);
        BoundedCounter stock = client.bounded("c", 0, 10);
        Reservation mine = stock.reserve(4, Duration.ofHours(1)).orElseThrow();
        List<String> keys = List.of("holdfast:{c}:count", "holdfast:{c}:reserved", "holdfast:{c}:ends");
        assertThat(released("bounded_settle.lua", keys, "0", mine.id(), "committed", "60000"))
                .startsWith("committed");
        assertThat(mine.cancel()).isEqualTo(Settlement.COMMITTED);
        String old = "0123456789abcdef0123456789abcdef";
        server.command("HSET", keys.get(1), old, "2 10", "total", "2");
        server.command("ZADD", keys.get(2), "9000000000000", old);
        assertThat(stock.reservation(old).cancel()).isEqualTo(Settlement.CANCELLED);
        assertThat(stock.get()).isEqualTo(8);
    }

    @Test
    void limitsHoldForBoth() throws Exception {
        RateLimiter limiter = RateLimiter.on(client, "r", RateLimit.of(5, Duration.ofHours(1)));
        TakenPermits unused = limiter.take(2, Duration.ZERO).orElseThrow();
        limiter.tryAcquire(2);
        unused.giveBack();
        String hour = "3600000000";
        String permit = "720000000";
        List<String> rate = List.of("holdfast:{r}:rate");
        assertThat(released("rate_take.lua", rate, "5", hour, permit, "0", hour, "0", "0"))
                .startsWith("taken");
        assertThat(released("rate_take.lua", rate, "5", hour, permit, "0", hour, "0", "0"))
                .startsWith("refused");
        assertThat(limiter.tryAcquire(2).admitted()).isTrue();
        assertThat(limiter.tryAcquire().admitted()).isFalse();

        WindowedCounter window = WindowedCounter.on(client, "w", Duration.ofHours(1));
        window.add(3);
        assertThat(released("window_add.lua", List.of("holdfast:{w}:window"), hour + "/60", "60000000", "60", "1", "3"))
                .containsExactly("count", "4");
        assertThat(window.addIfAtMost(1, 4).added()).isFalse();
    }

    @Test
    void permitsThatBothReturnAreNeitherLostNorDoubled() throws Exception {
        RateLimiter limiter = RateLimiter.on(client, "r", new RateLimit(1, Duration.ofHours(1), 100));
        List<String> keys = List.of("holdfast:{r}:rate", "holdfast:{r}:rate-returned");
        String hour = "3600000000";
        Random random = new Random(1);
        limiter.tryAcquire();
        int used = 1;
        for (int round = 0; round < 8; round++) {
            List<TakenPermits> mine = new ArrayList<>();
            List<List<String>> theirs = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                mine.add(limiter.take(1 + random.nextInt(3), Duration.ZERO).orElseThrow());
                theirs.add(released("rate_take_returned.lua", keys, "1", hour, hour, "0", hour + "00", "0", "0"));
            }
            used += 1 + (int) mine.remove(random.nextInt(10)).permits();
            theirs.remove(random.nextInt(10));
            var returns = mine.stream()
                    .map(each -> each.giveBackAsync().toCompletableFuture())
                    .toList();
            for (List<String> taken : theirs)
                assertThat(released("rate_give_back.lua", keys, taken.get(5), taken.get(4)))
                        .containsExactly("given");
            assertThat(returns).allMatch(CompletableFuture::join);
        }
        assertThat(limiter.tryAcquire(100 - used).admitted()).isTrue();
        assertThat(limiter.tryAcquire().admitted()).isFalse();
    }
}
