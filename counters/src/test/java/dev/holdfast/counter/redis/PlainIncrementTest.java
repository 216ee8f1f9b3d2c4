package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.counter.AtomicCounter;
import dev.holdfast.counter.CounterOverflowException;
import dev.holdfast.counter.Counters;
import dev.holdfast.counter.NotANumberException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.jedis.JedisTransport;
import dev.holdfast.redis.lettuce.LettuceTransport;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.FaultProxy.Cut;
import dev.holdfast.redis.testing.Monitor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Additions that are sent as a plain INCRBY with a PING behind it, in place of a script. */
@ParameterizedClass
@EnumSource(names = {"LETTUCE", "JEDIS"})
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class PlainIncrementTest extends ThroughAProxy {

    private static final String KEY = "holdfast:{hits}:count";

    @Parameter
    ClientLibrary library;

    private AtomicCounter counter(String uri) {
        RedisTransport transport =
                library == ClientLibrary.JEDIS ? JedisTransport.connect(uri) : LettuceTransport.connect(uri);
        return closing(Counters.on(RedisCounterStore.over(closing(transport)))).counter("hits");
    }

    /** Counts until the client knows that it may use the plain command. */
    private AtomicCounter plain(String uri) {
        AtomicCounter counter = counter(uri);
        try (Monitor monitor = new Monitor(server)) {
            Awaitility.await().until(() -> {
                counter.increment();
                return monitor.commands().stream().noneMatch(line -> line.contains("\"EVALSHA\""));
            });
        }
        counter.set(0);
        return counter;
    }

    @Test
    @DisplayName("The plain command counts and refuses exactly as the script does")
    void itSaysTheSameAsTheScript() {
        AtomicCounter counter = plain(server.uri());
        long large = (1L << 53) + 1;
        assertThat(counter.add(large)).isEqualTo(large);
        assertThat(counter.add(-1)).isEqualTo(large - 1);
        assertThatThrownBy(() -> counter.add(Long.MAX_VALUE)).isInstanceOf(CounterOverflowException.class);
        assertThat(counter.get()).isEqualTo(large - 1);
        server.command("SET", KEY, "many");
        assertThatThrownBy(counter::increment)
                .isInstanceOf(NotANumberException.class)
                .hasMessageContaining("many");
        server.command("SET", KEY, "5", "EX", "1000");
        assertThat(counter.increment()).isEqualTo(6);
        assertThat(Integer.parseInt(server.command("TTL", KEY))).isPositive();
    }

    @Test
    @DisplayName("A user without the right to PING counts by scripts, also if the right is taken away later")
    void withoutPingScriptsCount() {
        server.command("ACL", "SETUSER", "clerk", "on", ">secret", "~*", "&*", "+@all", "-ping");
        AtomicCounter counter = counter(server.uri("clerk", "secret"));
        assertThat(LongStream.range(0, 20).map(i -> counter.increment()))
                .containsExactly(LongStream.rangeClosed(1, 20).boxed().toArray(Long[]::new));
        server.command("ACL", "SETUSER", "clerk", "+ping");
        AtomicCounter later = plain(server.uri("clerk", "secret"));
        server.command("ACL", "SETUSER", "clerk", "-ping");
        assertThatThrownBy(later::increment)
                .isInstanceOf(OutcomeUnknownException.class)
                .hasStackTraceContaining("refused to PING");
        assertThat(List.of(later.increment(), later.increment())).containsExactly(2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(strings = {":1000", "-ERR value is not an integer or out of range"})
    @DisplayName("A reply that belongs to another request is neither taken for the value nor for a refusal")
    void aShiftedReplyIsNotAccepted(String reply) {
        AtomicCounter counter = plain(proxy.uri());
        proxy.holdReplies();
        CompletableFuture<Long> call = counter.incrementAsync().toCompletableFuture();
        Awaitility.await().until(() -> server.command("GET", KEY).equals("1"));
        proxy.inject(reply + "\r\n");
        proxy.pass();
        assertThatThrownBy(call::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        Awaitility.await().ignoreExceptions().until(() -> counter.get() == 1);
    }

    @Test
    @DisplayName("An addition whose replies get lost has an unknown outcome, and is not repeated")
    void aLostReplyIsUnknown() {
        AtomicCounter counter = plain(proxy.uri());
        proxy.swallowNextReply(Cut.RST);
        assertThatThrownBy(counter::increment).isInstanceOf(OutcomeUnknownException.class);
        assertThat(server.command("GET", KEY)).isEqualTo("1");
        Awaitility.await().ignoreExceptions().until(() -> counter.increment() >= 2);
    }
}
