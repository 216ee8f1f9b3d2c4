package dev.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.ServerTraits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class OnDemandSubscriptionTest {

    private static final Script SCRIPT = Script.of("any", "return {}");

    private final VirtualTime time = new VirtualTime();
    private final List<String> events = new ArrayList<>();
    private boolean down;
    private long delay = 1;
    private final RedisTransport transport =
            OnDemandSubscription.over(new Recorder(), time, task -> time.schedule(delay, task));
    private final Subscription subscription = transport.subscribe("a", message -> {}, () -> events.add("resumed"));

    private void run(RedisTransport on, String... keys) {
        var unused = on.evalsha(SCRIPT, List.of(keys), List.of());
    }

    private void aMinutePasses() {
        time.advance(Duration.ofMinutes(1));
    }

    @Test
    void aClientThatLocksStaysSubscribed() {
        run(transport, "script");
        aMinutePasses();
        assertThat(events).containsExactly("subscribe", "script");
    }

    @Test
    void theFirstScriptsWaitForTheSubscriptionInTheirOrder() {
        aMinutePasses();
        run(transport, "one");
        run(transport.nodes().get(0), "two");
        aMinutePasses();
        subscription.close();
        assertThat(events).containsExactly("subscribe", "close", "subscribe", "one", "two", "close");
    }

    @Test
    void aSlowSubscriptionDelaysScriptsForASecondAndThenReportsTheGap() {
        aMinutePasses();
        delay = Duration.ofSeconds(10).toNanos();
        run(transport, "script");
        time.advance(Duration.ofSeconds(1));
        assertThat(events).containsExactly("subscribe", "close", "script");
        aMinutePasses();
        assertThat(events).endsWith("script", "subscribe", "resumed");
    }

    @Test
    void aFailedSubscriptionIsRetriedAndHoldsNothingUp() {
        aMinutePasses();
        down = true;
        run(transport, "script");
        aMinutePasses();
        down = false;
        aMinutePasses();
        assertThat(events).containsExactly("subscribe", "close", "script", "subscribe", "resumed");
    }

    @Test
    void closingEndsTheRetries() {
        aMinutePasses();
        down = true;
        run(transport, "script");
        aMinutePasses();
        subscription.close();
        assertThat(time.pending()).isZero();
    }

    private final class Recorder implements RedisTransport {

        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            events.addAll(keys);
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public CompletionStage<List<String>> eval(Script script, List<String> keys, List<String> args) {
            return evalsha(script, keys, args);
        }

        @Override
        public Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed) {
            if (down) throw BackendUnavailableException.transientFailure("connection refused", null);
            events.add("subscribe");
            return () -> events.add("close");
        }

        @Override
        public ServerTraits server() {
            return new ServerTraits("8.0.0", true, true);
        }

        @Override
        public void reset() {}

        @Override
        public void close() {}
    }
}
