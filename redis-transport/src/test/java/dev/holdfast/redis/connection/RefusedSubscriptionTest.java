package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link SubscriptionRetries}, in virtual time. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RefusedSubscriptionTest {

    private final VirtualTime time = new VirtualTime();
    private final SubscriptionRetries retries = new SubscriptionRetries(time, Runnable::run);
    private int attempts;
    private int subscribed;
    private int resumed;
    private @Nullable String error = "OOM command not allowed when used memory > 'maxmemory'.";

    private Subscription subscribe() {
        return retries.subscribe(
                () -> {
                    attempts++;
                    if (error != null) throw ServerErrors.classify(error);
                    subscribed++;
                    return () -> subscribed--;
                },
                () -> resumed++);
    }

    @ParameterizedTest
    @ValueSource(strings = {"OOM command not allowed", "BUSY running a script", "ERR max number of clients reached"})
    void aTemporaryRefusalIsLoggedOnceAndRetried(String refusal) {
        error = refusal;
        try (Logs logs = Logs.of("dev.holdfast.redis")) {
            Subscription first = subscribe();
            subscribe();
            time.advance(Duration.ofHours(1));
            assertThat(attempts).isBetween(2 * 720, 2 * 1450);
            assertThat(resumed).isZero();
            assertThat(retries.awaitsMemory()).isEqualTo(refusal.startsWith("OOM"));

            error = null;
            time.advance(Duration.ofSeconds(5));
            assertThat(subscribed).isEqualTo(2);
            assertThat(resumed).isEqualTo(2);
            assertThat(retries.awaitsMemory()).isFalse();
            first.close();
            assertThat(subscribed).isEqualTo(1);
            assertThat(logs.warnings()).singleElement().asString().contains(refusal);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"NOPERM no permissions to access a channel", "WRONGPASS invalid", "ERR unknown command"})
    void anyOtherRefusalIsThrown(String refusal) {
        error = refusal;
        assertThatThrownBy(this::subscribe).hasMessageContaining(refusal);
        time.advance(Duration.ofMinutes(1));
        assertThat(attempts).isEqualTo(1);
    }

    @Test
    void aPermanentRefusalOfARetryIsLoggedOnce() {
        subscribe();
        try (Logs logs = Logs.of("dev.holdfast.redis")) {
            error = "NOPERM no permissions to access a channel";
            time.advance(Duration.ofMinutes(1));
            assertThat(logs.warnings()).singleElement().asString().contains("NOPERM");
        }
    }

    @Test
    void closingTheSubscriptionEndsTheRetries() {
        subscribe().close();
        time.advance(Duration.ofMinutes(1));
        assertThat(attempts).isEqualTo(1);
        assertThat(retries.awaitsMemory()).isFalse();
    }

    @Test
    void closingDoesNotWaitForARetryThatIsConnecting() {
        CompletableFuture<Subscriptions.Channels> opened = new CompletableFuture<>();
        Subscriptions subscriptions = new Subscriptions(
                ConnectAttempt.now("a stalled server", Duration.ofMinutes(1), failure -> null),
                attempt -> opened.join());
        var retry = CompletableFuture.runAsync(
                () -> subscriptions.subscribe("channel", message -> {}, () -> {}), task -> new Thread(task).start());
        await().until(() -> opened.getNumberOfDependents() > 0);
        subscriptions.close();

        List<String> calls = new CopyOnWriteArrayList<>();
        opened.complete((Subscriptions.Channels) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Subscriptions.Channels.class}, (proxy, method, args) -> {
                    calls.add(method.getName());
                    return null;
                }));
        assertThatThrownBy(retry::join).hasMessageContaining("closed");
        assertThat(calls).containsExactly("close");
    }

    @Test
    void closingTheConnectionEndsTheRetries() {
        subscribe();
        retries.close();
        time.advance(Duration.ofMinutes(1));
        assertThat(attempts).isEqualTo(1);
    }
}
