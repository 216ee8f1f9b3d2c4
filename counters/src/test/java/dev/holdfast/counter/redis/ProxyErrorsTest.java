package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.CounterOptions;
import dev.holdfast.counter.Counters;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.CommandProxy;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A proxy forwards an addition, and replies with an error of its own. */
@Timeout(120)
class ProxyErrorsTest extends RealClients {

    private static final String KEY = "holdfast:{sold}:count";

    private final RedisServer server = closing(RedisServer.start());
    private final AtomicBoolean armed = new AtomicBoolean();

    /** Returns a counter at 7000, whose next sum the proxy replaces. */
    private AtomicCounter failingOnce(CounterOptions options) {
        CommandProxy proxy = closing(CommandProxy.replacingReplies(
                server,
                reply -> reply.matches("(?s)(.*[:\\s])?7001\\s.*") && armed.getAndSet(false)
                        ? "-ERR redis temporary failure\r\n"
                        : reply));
        RedisTransport transport = closing(ClientLibrary.chosen().connect(proxy.uri(), Duration.ofSeconds(30)));
        AtomicCounter counter =
                closing(Counters.on(RedisCounterStore.over(transport))).counter("sold", options);
        // After these the server knows the script, and the client that it may send INCRBY.
        for (int i = 0; i < 7; i++) counter.add(1000);
        armed.set(true);
        return counter;
    }

    @Test
    void aPlainIncrementIsNotRepeated() {
        assertUnknownAndCountedOnce(failingOnce(CounterOptions.defaults()));
    }

    @Test
    void aScriptIsNotCalledUndone() {
        assertUnknownAndCountedOnce(failingOnce(CounterOptions.defaults().withExpiry(Duration.ofHours(1))));
    }

    private void assertUnknownAndCountedOnce(AtomicCounter counter) {
        assertThatThrownBy(counter::increment)
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("temporary failure");
        assertThat(server.command("GET", KEY)).isEqualTo("7001");
    }

    @Test
    void anIncrementWithATicketIsRepeatedAndCountsOnce() {
        AtomicCounter counter = failingOnce(CounterOptions.defaults().withExactlyOnce(true));

        assertThat(counter.increment()).isEqualTo(7001);
        assertThat(armed).isFalse();
        assertThat(server.command("GET", KEY)).isEqualTo("7001");
    }
}
