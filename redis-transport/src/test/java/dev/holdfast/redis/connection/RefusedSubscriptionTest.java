package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link SubscriptionRetries}, in virtual time. */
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

            error = null;
            time.advance(Duration.ofSeconds(5));
            assertThat(subscribed).isEqualTo(2);
            assertThat(resumed).isEqualTo(2);
            assertThat(retries.isPending()).isFalse();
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
        assertThat(retries.isPending()).isFalse();
    }

    @Test
    void closingTheConnectionEndsTheRetries() {
        subscribe();
        retries.close();
        time.advance(Duration.ofMinutes(1));
        assertThat(attempts).isEqualTo(1);
    }
}
