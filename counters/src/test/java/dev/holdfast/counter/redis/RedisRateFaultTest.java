package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.counter.UnexpectedValueException;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.counter.rate.TakenPermits;
import dev.holdfast.counter.spi.RateStore;
import dev.holdfast.counter.spi.RateStore.Pace;
import dev.holdfast.counter.spi.RateStore.Span;
import dev.holdfast.counter.spi.RateStore.Take;
import dev.holdfast.counter.spi.RateStore.Taken;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.testing.ClockedServer;
import dev.holdfast.redis.testing.FaultProxy;
import dev.holdfast.redis.testing.FaultProxy.Cut;
import dev.holdfast.redis.testing.RedisServer;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rate limits on a real server: the keys, the server's clock, faults, and the arithmetic. */
@Timeout(120)
@Tag("long")
class RedisRateFaultTest extends RealClients {

    private static final String KEY = "holdfast:{r}:rate";
    private static final RateLimit HOURLY = new RateLimit(3, Duration.ofHours(1), 3);

    private RateLimiter limiter(String uri, RateLimit limit) {
        return RateLimiter.on(client(uri), "r", limit);
    }

    @Test
    void thereIsOneKeyThatExpiresWhenAllIsFree() {
        RedisServer server = shared();
        limiter(server.uri(), HOURLY).tryAcquire(2);
        assertThat(server.command("KEYS", "*")).isEqualTo(KEY);
        assertThat(Long.parseLong(server.command("PTTL", KEY))).isBetween(2_300_000L, 2_400_001L);
    }

    @ParameterizedTest
    @DisplayName("Foreign data is reported and left unchanged")
    @ValueSource(
            strings = {
                "abc",
                "",
                "1",
                "1:2:3:4",
                "1:2:3:4:5:6",
                "1:2:4:4:5",
                "1:2:0:0:5",
                "1:2:0:4:0",
                "-1:2:3:4:5",
                "9007199254740992:1:1:4:5",
                "1:99999999999999999:1:4:5"
            })
    void foreignTextIsReported(String text) {
        RedisServer server = shared();
        server.command("SET", KEY, text);
        RateLimiter limiter = limiter(server.uri(), HOURLY);
        assertThatThrownBy(limiter::tryAcquire)
                .isInstanceOf(UnexpectedValueException.class)
                .hasMessageContaining("\"r\"")
                .hasMessageContaining("\"" + text + "\"");
        assertThatThrownBy(limiter::acquire).isInstanceOf(UnexpectedValueException.class);
        assertThatThrownBy(limiter::availablePermits).isInstanceOf(UnexpectedValueException.class);
        assertThatThrownBy(limiter::reset).isInstanceOf(UnexpectedValueException.class);
        assertThat(server.command("GET", KEY)).isEqualTo(text);
    }

    @Test
    void aKeyOfAnotherTypeIsReported() {
        RedisServer server = shared();
        server.command("RPUSH", KEY, "1");
        assertThatThrownBy(limiter(server.uri(), HOURLY)::tryAcquire)
                .isInstanceOf(UnexpectedValueException.class)
                .hasMessageContaining("a list");
        assertThatThrownBy(limiter(server.uri(), HOURLY)::reset).hasMessageContaining("a list");
        assertThat(server.command("LRANGE", KEY, "0", "-1")).isEqualTo("1");
    }

    /** Every answer contains the state before and after it, so each request is checked against exact fractions. */
    @ParameterizedTest
    @DisplayName("no rate drifts: the usage is the exact fraction after every request")
    @CsvSource({
        "1, 86400000000, 5",
        "3, 1000000, 10",
        "7, 13, 1000",
        "1000000, 1000000, 1000000",
        "1000000000, 1000000, 1000",
        "999999937, 31536000000000, 999999937",
        "1, 31536000000000, 10",
        "1000, 1, 7"
    })
    void noRateDrifts(long permits, long period, long burst) {
        RateStore store = store(shared().uri()).rates();
        Random random = new Random(permits ^ period);
        Span capacity = span(burst, permits, period);
        for (int i = 0; i < 60; i++) {
            Span cost = span(1 + random.nextInt((int) Math.min(burst, 1 << 20)), permits, period);
            Take take = new Take("r", new Pace(permits, period), cost, capacity, 1L << 50);
            Taken taken = (Taken) store.take(take)
                    .toCompletableFuture()
                    .orTimeout(60, TimeUnit.SECONDS)
                    .join();
            BigInteger before = taken.before().isEmpty() ? BigInteger.ZERO : parts(taken.before(), permits);
            BigInteger sum = before.add(parts(cost, permits));
            assertThat(parts(taken.after(), permits)).isEqualTo(sum);
            assertThat(parts(taken.used(), permits)).isEqualTo(sum);
            BigInteger over = sum.subtract(parts(capacity, permits)).max(BigInteger.ZERO);
            BigInteger whole = over.add(BigInteger.valueOf(permits - 1)).divide(BigInteger.valueOf(permits));
            assertThat(taken.delay()).isEqualTo(whole.longValueExact());
            if (taken.delay() > 1L << 48)
                store.giveBack("r", taken).toCompletableFuture().join();
        }
    }

    private static Span span(long count, long permits, long period) {
        BigInteger[] parts = BigInteger.valueOf(count)
                .multiply(BigInteger.valueOf(period))
                .divideAndRemainder(BigInteger.valueOf(permits));
        return new Span(parts[0].longValueExact(), parts[1].longValueExact());
    }

    private static BigInteger parts(Span span, long permits) {
        return BigInteger.valueOf(span.micros())
                .multiply(BigInteger.valueOf(permits))
                .add(BigInteger.valueOf(span.rest()));
    }

    private static BigInteger parts(String state, long permits) {
        String[] fields = state.split(":");
        return parts(new Span(Long.parseLong(fields[1]), Long.parseLong(fields[2])), permits);
    }

    @Test
    @DisplayName("4 clients that never rest are admitted at the rate, and never above the burst")
    void fourClientsAreAdmittedAtTheRate() throws Exception {
        RedisServer server = shared();
        RateLimit limit = new RateLimit(500, Duration.ofSeconds(1), 100);
        AtomicBoolean over = new AtomicBoolean();
        LongAdder sum = new LongAdder();
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        List<RateLimiter> limiters = new ArrayList<>();
        for (int i = 0; i < 4; i++) limiters.add(limiter(server.uri(), limit));
        long begin = micros(server.command("TIME"));
        for (RateLimiter limiter : limiters)
            clients.add(CompletableFuture.runAsync(() -> {
                while (!over.get()) if (limiter.tryAcquire().admitted()) sum.increment();
            }));
        // A busy machine may rest where the clients do not.
        await().atMost(Duration.ofSeconds(60))
                .until(() -> micros(server.command("TIME")) - begin > 400_000 && sum.sum() >= 100);
        over.set(true);
        for (CompletableFuture<Void> client : clients) client.get(60, TimeUnit.SECONDS);
        long took = micros(server.command("TIME")) - begin;
        assertThat((double) sum.sum()).isLessThanOrEqualTo(100 + 500e-6 * took);
    }

    @Test
    @DisplayName(
            "4 clients that never rest: by the server's clock no period, however short, exceeds the burst and the rate")
    void noStretchOfTimeSeesMoreThanTheBurst() throws Exception {
        RedisServer server = shared();
        long micros = 2_000;
        long burst = 20;
        Take take = new Take("r", new Pace(1, micros), new Span(micros, 0), new Span(burst * micros, 0), 0);
        Queue<Long> admitted = new ConcurrentLinkedQueue<>();
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            RateStore store = store(server.uri()).rates();
            clients.add(CompletableFuture.runAsync(() -> {
                while (admitted.size() < 200) {
                    RateStore.Reply reply =
                            store.take(take).toCompletableFuture().join();
                    if (reply instanceof Taken taken)
                        admitted.add(Long.parseLong(taken.after().split(":")[0]));
                }
            }));
        }
        for (CompletableFuture<Void> one : clients) one.get(60, TimeUnit.SECONDS);
        List<Long> times = admitted.stream().sorted().toList();
        for (int from = 0; from < times.size(); from++)
            for (int to = from; to < times.size(); to++)
                assertThat(to - from + 1L).isLessThanOrEqualTo(burst + (times.get(to) - times.get(from)) / micros);
    }

    private static long micros(String time) {
        String[] lines = time.split("\\s+");
        return Long.parseLong(lines[0]) * 1_000_000 + Long.parseLong(lines[1]);
    }

    @ParameterizedTest
    @DisplayName("A call whose answer is lost has an unknown outcome, is not admitted, and takes its permits once")
    @ValueSource(strings = {"FIN", "RST"})
    void aLostAnswerIsUnknown(Cut cut) {
        RedisServer server = shared();
        FaultProxy proxy = closing(new FaultProxy(server));
        RateLimiter limiter = limiter(proxy.uri(), HOURLY);
        assertThat(limiter.tryAcquire().remaining()).isEqualTo(2);
        proxy.swallowNextReply(cut);
        assertThatThrownBy(limiter::tryAcquire).isInstanceOf(OutcomeUnknownException.class);
        assertThat(limiter(server.uri(), HOURLY).tryAcquire().remaining()).isZero();
    }

    @Test
    @Tag("slow")
    void anUnreachableServerIsReportedWithinThePatience() {
        RedisServer server = closing(RedisServer.start());
        RateLimiter limiter = RateLimiter.on(client(server.uri(), Duration.ofMillis(300)), "r", HOURLY);
        limiter.tryAcquire();
        server.kill();
        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThatThrownBy(limiter::tryAcquire).isInstanceOf(BackendUnavailableException.class));
        assertThatThrownBy(limiter::acquire).isInstanceOf(BackendUnavailableException.class);
        server.restart();
        await().ignoreExceptions().until(() -> limiter.tryAcquire().admitted());
    }

    @Test
    @DisplayName("A loss of data frees at most one burst too early")
    void lossOfDataIsWorthOneBurst() {
        RedisServer server = shared();
        RateLimiter limiter = limiter(server.uri(), HOURLY);
        assertThat(limiter.tryAcquire(3).admitted()).isTrue();
        server.command("FLUSHALL");
        assertThat(limiter.tryAcquire(3).admitted()).isTrue();
        assertThat(limiter.tryAcquire().admitted()).isFalse();
    }

    @Test
    @DisplayName("A clock set back by a day does not block calls; set forward it frees at most one burst too early")
    void aClockThatIsSetBlocksNobody() {
        ClockedServer server = closing(ClockedServer.start());
        RateLimiter limiter = limiter(server.uri(), new RateLimit(10, Duration.ofSeconds(1), 2));
        assertThat(limiter.tryAcquire(2).admitted()).isTrue();
        server.setClock(Duration.ofDays(-1));
        await().atMost(Duration.ofSeconds(30)).until(() -> limiter.tryAcquire().admitted());
        assertThat(Long.parseLong(server.command("PTTL", KEY))).isLessThan(10_000);
        RateLimiter hourly = limiter.withLimit(HOURLY);
        hourly.tryAcquire(3);
        hourly.tryAcquire();
        server.setClock(Duration.ofDays(1));
        assertThat(hourly.tryAcquire(3).admitted()).isTrue();
        assertThat(hourly.tryAcquire().admitted()).isFalse();
    }

    @Test
    void aUserWithoutTheKeyOfReturnedPermitsIsRefused() {
        RedisServer server = closing(RedisServer.start());
        server.command("ACL", "SETUSER", "narrow", "on", ">secret", "+@all", "&*", "~holdfast:{*}:rate");
        RateLimiter limiter = limiter(server.uri("narrow", "secret"), HOURLY);
        assertThatThrownBy(limiter::tryAcquire)
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("NOPERM");
        server.command("ACL", "SETUSER", "narrow", "~holdfast:{*}:rate-returned");
        assertThat(limiter.tryAcquire(3).admitted()).isTrue();
    }

    @Test
    void aResetDeletesBothKeysEvenOnAFullServer() throws InterruptedException {
        RedisServer server = closing(RedisServer.start());
        RateLimiter limiter = limiter(server.uri(), HOURLY);
        TakenPermits unused = limiter.take(1, Duration.ZERO).orElseThrow();
        limiter.tryAcquire();
        unused.giveBack();
        assertThat(server.command("DBSIZE")).isEqualTo("2");
        server.config("maxmemory", "1");
        limiter.reset();
        assertThat(server.command("DBSIZE")).isEqualTo("0");
    }

    @Test
    void aResetWhoseReplyIsLostIsNotRepeated() {
        RedisServer server = shared();
        FaultProxy proxy = closing(new FaultProxy(server));
        RateLimiter limiter = limiter(proxy.uri(), HOURLY);
        limiter.reset();
        limiter.tryAcquire(3);
        proxy.swallowNextReply(Cut.FIN);
        assertThatThrownBy(limiter::reset).isInstanceOf(OutcomeUnknownException.class);
        assertThat(server.command("EXISTS", KEY)).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"maxmemory", "min-replicas-to-write"})
    void aServerThatRefusesWritesIsRead(String setting) {
        RedisServer server = closing(RedisServer.start());
        RateLimiter limiter = limiter(server.uri(), HOURLY);
        limiter.tryAcquire();
        server.command("CONFIG", "SET", setting, "1");
        assertThat(limiter.availablePermits()).isEqualTo(2);
    }

    @Test
    void aLimiterWhoseKeyWasDeletedIgnoresItsReturnedPermits() throws InterruptedException {
        RedisServer server = shared();
        RateLimiter limiter = limiter(server.uri(), HOURLY.withBurst(10));
        limiter.tryAcquire(8);
        TakenPermits unused = limiter.take(1, Duration.ZERO).orElseThrow();
        limiter.tryAcquire();
        unused.giveBack();
        server.command("DEL", KEY);
        for (int i = 0; i < 4; i++)
            assertThat(limiter.withLimit(HOURLY).tryAcquire().admitted()).isEqualTo(i < 3);
    }

    @Test
    void aWholeBurstAfterTheKeyWasDeletedDoesNotReviveReturnedPermits() throws InterruptedException {
        RedisServer server = shared();
        RateLimiter limiter = limiter(server.uri(), HOURLY);
        limiter.tryAcquire();
        TakenPermits unused = limiter.take(1, Duration.ZERO).orElseThrow();
        limiter.tryAcquire();
        unused.giveBack();
        server.command("DEL", KEY);
        assertThat(limiter.tryAcquire(3).admitted()).isTrue();
        assertThat(limiter.tryAcquire().admitted()).isFalse();
    }

    @Test
    void reusingTheOldestPermitDoesNotFragmentTheList() throws InterruptedException {
        RedisServer server = shared();
        RateLimiter limiter = limiter(server.uri(), HOURLY.withBurst(100));
        for (int i = 0; i < 50; i++) {
            TakenPermits unused = limiter.take(1, Duration.ZERO).orElseThrow();
            limiter.tryAcquire();
            unused.giveBack();
        }
        assertThat(server.command("GET", KEY + "-returned").split(" ")).hasSizeLessThan(5);
        for (int i = 0; i <= 50; i++)
            assertThat(limiter.tryAcquire().admitted()).isEqualTo(i < 50);
    }

    @Test
    void closingReturnsThePermitsOfThousandsOfWaiters() {
        RedisServer server = shared();
        var leaving = client(server.uri(), Duration.ofSeconds(60));
        RateLimiter limiter = RateLimiter.on(leaving, "r", HOURLY);
        limiter.tryAcquire(3);
        for (int i = 1; i <= 6_000; i++) {
            limiter.acquireAsync();
            if (i % 100 == 0) assertThat(limiter.availablePermits()).isZero();
        }
        leaving.close();
        assertThat(limiter(server.uri(), HOURLY).tryAcquire().resetAfter())
                .isBetween(Duration.ofMinutes(50), Duration.ofHours(1));
    }

    @Test
    void theListOfReturnedPermitsKeepsItsFormatAndCap() {
        RedisServer server = shared();
        RateStore store = store(server.uri()).rates();
        Span hour = new Span(3_600_000_000L, 0);
        Take take = new Take("r", new Pace(1, hour.micros()), hour, hour, 1L << 50);
        List<Taken> taken = new ArrayList<>();
        for (int i = 0; i < 2_100; i++)
            taken.add((Taken) store.take(take).toCompletableFuture().join());
        List<CompletableFuture<Boolean>> returns = new ArrayList<>();
        for (int i = 2_098; i > 0; i -= 2)
            returns.add(store.giveBack("r", taken.get(i)).toCompletableFuture());
        assertThat(returns).allMatch(CompletableFuture::join);
        List<String> stored = List.of(server.command("GET", KEY + "-returned").split(" "));
        assertThat(stored.get(0)).matches("[0-9]+:1:3600000000/3600000000/[0-9]+/0/0/0");
        assertThat(stored.subList(1, stored.size()))
                .hasSize(1_000)
                .isSorted()
                .allMatch(range -> range.matches("[0-9]+:0:[0-9]+:0"));
    }
}
