package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.counter.BoundedCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.Reservation;
import dev.holdfast.counter.rate.RateLimit;
import dev.holdfast.counter.rate.RateLimiter;
import dev.holdfast.counter.spi.RateStore;
import dev.holdfast.counter.spi.RateStore.Span;
import dev.holdfast.counter.spi.RateStore.Take;
import dev.holdfast.counter.spi.RateStore.Taken;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.Durability;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which calls wait in the store's {@link SendQueue}, and for how long. */
@Tag("long")
@Timeout(60)
@SuppressWarnings("FutureReturnValueIgnored") // most tests only look at what was sent
class RedisBatchTest {

    private static final RedisServer SERVER = RedisServer.start();
    private static final Span HOUR = new Span(3_600_000_000L, 0);
    private static final Take HOURLY = new Take("api", new RateStore.Pace(1, HOUR.micros()), HOUR, HOUR, 60_000_000);

    private record Command(String script, List<String> args, CompletableFuture<Void> release) {}

    private final Queue<Command> held = new ConcurrentLinkedQueue<>();
    private volatile boolean isHolding;

    private final RedisTransport transport = new ForwardingTransport(ClientLibrary.LETTUCE.connect(SERVER.uri())) {
        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            Command command = new Command(script.toString(), args, new CompletableFuture<>());
            held.add(command);
            if (!isHolding) command.release.complete(null);
            return command.release.thenCompose(released -> super.evalsha(script, keys, args));
        }

        @Override
        protected RedisTransport node(RedisTransport node) {
            return this;
        }
    };
    private final RedisCounterStore store = RedisCounterStore.over(transport);
    private final Counters client = Counters.on(store);
    private final RateLimiter limiter = RateLimiter.on(client, "api", RateLimit.of(1, Duration.ofHours(1)));

    @BeforeEach
    void flush() {
        SERVER.command("FLUSHALL");
    }

    @AfterEach
    void close() {
        releaseAll();
        client.close();
        transport.close();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    /** Fills the window, the lane of ordinary commands, and some places behind them. */
    private void startBatch(Runnable call) {
        held.clear();
        isHolding = true;
        for (int i = 0; i < 2 * SendQueue.WINDOW + 10; i++) call.run();
        assertThat(held).hasSize(SendQueue.WINDOW);
    }

    private void releaseAll() {
        isHolding = false;
        held.forEach(command -> command.release.complete(null));
    }

    /** Lets one command end, and returns the one that takes its place. */
    private Command next() {
        held.remove().release.complete(null);
        await().pollInterval(Duration.ofMillis(5)).until(() -> held.size() == SendQueue.WINDOW);
        return List.copyOf(held).get(SendQueue.WINDOW - 1);
    }

    @Test
    void commitsAndRenewalsOvertakeABatchOnTheirCounter() {
        client.counter("stock").set(1_000_000);
        BoundedCounter stock = client.bounded("stock", 0, 1_000_000);
        Reservation cart = stock.reserve(1).orElseThrow();
        String durable = stock.reserve(1).orElseThrow().id();
        CounterOptions replicated =
                CounterOptions.defaults().withDurability(Durability.replicas(1, Duration.ofMillis(1)));
        startBatch(() -> stock.reserveAsync(1));
        cart.renewAsync();
        assertThat(next().script).isEqualTo("bounded_renew.lua");
        cart.commitAsync();
        assertThat(next().script).isEqualTo("bounded_settle.lua");
        client.bounded("stock", 0, 1_000_000, replicated).reservation(durable).commitAsync();
        assertThat(next().script).isEqualTo("bounded_settle.lua");
    }

    @Test
    void aCounterKeepsItsOrderBehindItsReservations() {
        client.counter("stock").set(1_000_000);
        BoundedCounter stock = client.bounded("stock", 0, 1_000_000);
        stock.reserve(1).orElseThrow().cancel();
        startBatch(() -> stock.reserveAsync(1));
        CompletableFuture<Long> left = client.counter("stock").getAsync().toCompletableFuture();
        assertThat(held).hasSize(SendQueue.WINDOW);
        releaseAll();
        assertThat(left.join()).isLessThan(1_000_000 - SendQueue.WINDOW);
    }

    @Test
    void aCallAfterASlowReplyDoesNotWaitBehindABatchAgain() {
        Taken late = (Taken) store.rates().take(HOURLY).toCompletableFuture().join();
        startBatch(limiter::availablePermitsAsync);
        store.rates().giveBack("api", late);
        assertThat(next().script).isEqualTo("rate_give_back.lua");
        store.rates().take(HOURLY.repeated());
        assertThat(next().script).isEqualTo("rate_take.lua");
    }

    @Test
    void aCallBehindABatchEndsAtItsTimeout() {
        startBatch(limiter::availablePermitsAsync);
        assertThatThrownBy(() -> limiter.tryAcquire(1, Duration.ofMillis(50)))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("not sent to Redis: the call's timeout ended behind other calls");
    }

    @Test
    void theTimeInTheQueueCountsTowardsTheTimeoutButIsNoSlowReply() throws InterruptedException {
        limiter.availablePermits();
        startBatch(limiter::availablePermitsAsync);
        CompletableFuture<RateStore.Reply> reply = store.rates().take(HOURLY).toCompletableFuture();
        Thread.sleep(100);
        releaseAll();
        assertThat(((Taken) reply.join()).unsent()).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
        assertThat(held)
                .filteredOn(command -> command.script.equals("rate_take.lua"))
                .singleElement()
                .satisfies(take -> assertThat(Long.parseLong(take.args.get(6))).isLessThanOrEqualTo(59_900_000));
    }
}
