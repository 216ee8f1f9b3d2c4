package dev.holdfast.counter.redis;

import static dev.holdfast.redis.testing.Stages.failure;
import static dev.holdfast.redis.testing.Stages.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.spi.Answer;
import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.ForwardingTransport;
import dev.holdfast.redis.RedisTransport;
import dev.holdfast.redis.Script;
import dev.holdfast.redis.ScriptRunner;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.CommandProxy;
import dev.holdfast.redis.testing.RecordingTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Additions to different counters that share a command, because many commands are under way. */
@Tag("long")
class AdditionBatcherTest extends ThroughAProxy {

    /** More than are sent alone. */
    private static final int MANY = 80;

    private RecordingTransport connect(String uri) {
        return new RecordingTransport(closing(ClientLibrary.chosen().connect(uri, Duration.ofSeconds(30))));
    }

    private static AdditionBatcher over(RedisTransport transport) {
        return new AdditionBatcher(transport, new ScriptRunner(transport));
    }

    /** Holds the replies back and adds to many counters, so that the last additions wait for a shared command. */
    private List<CompletionStage<Answer>> manyUnanswered(AdditionBatcher additions) {
        proxy.holdReplies();
        return IntStream.range(0, MANY)
                .mapToObj(i -> additions.add("own" + i, 1))
                .toList();
    }

    @Test
    void aForbiddenCounterFailsNoOther() {
        server.command("ACL", "SETUSER", "clerk", "on", ">secret", "~holdfast:{own*", "&*", "+@all");
        RecordingTransport transport = connect(proxy.uri().replace("//", "//clerk:secret@"));
        AdditionBatcher additions = over(transport);
        List<CompletionStage<Answer>> own = manyUnanswered(additions);
        CompletionStage<Answer> forbidden = additions.add("foreign", 1);
        proxy.pass();
        assertThat(failure(forbidden)).isInstanceOf(BackendUnavailableException.class);
        assertThat(own).allSatisfy(each -> assertThat(join(each)).isEqualTo(new Answer.Done(1, true)));
        assertThat(transport.sent()).anyMatch(sent -> sent.keys().size() > 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, Long.MIN_VALUE})
    void anAdditionThatCannotBeUndoneFailsNoOther(long delta) {
        server.command("ACL", "SETUSER", "clerk", "on", ">secret", "~*", "&*", "+@all", "-get");
        server.command("SET", "holdfast:{large}:count", Long.toString(1L << 60));
        RecordingTransport transport = connect(proxy.uri().replace("//", "//clerk:secret@"));
        AdditionBatcher additions = over(transport);
        List<CompletionStage<Answer>> own = manyUnanswered(additions);
        additions.add("large", delta);
        proxy.pass();
        assertThat(own).allSatisfy(each -> assertThat(join(each)).isEqualTo(new Answer.Done(1, true)));
        assertThat(transport.sent()).anyMatch(sent -> sent.keys().size() > 1);
    }

    @Test
    void anErrorAfterTheScriptHasRunMakesNobodyCountTwice() {
        AdditionBatcher additions = over(new FailingAfterwards(connect(proxy.uri())));
        List<CompletionStage<Answer>> all = manyUnanswered(additions);
        proxy.pass();
        assertThat(failure(all.get(MANY - 1))).hasMessageContaining("backend");
        assertThat(server.command("GET", "holdfast:{own" + (MANY - 1) + "}:count"))
                .isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ERR 'EVAL' command keys must in same slot", "CROSSSLOT Keys don't hash to the same slot"})
    void behindAShardingProxyEachAdditionIsSentAlone(String words) {
        CommandProxy sharding = closing(CommandProxy.sharding(server, words));
        CompletableFuture<Void> released = new CompletableFuture<>();
        RecordingTransport transport = connect(sharding.uri());
        AdditionBatcher additions = over(Intercepting.holdingUntil(released, transport));

        for (int round = 1; round <= 2; round++) {
            Answer expected = new Answer.Done(round, true);
            List<CompletionStage<Answer>> all = IntStream.range(0, 500)
                    .mapToObj(i -> additions.add("own" + i, 1))
                    .toList();
            released.complete(null);
            assertThat(all).allSatisfy(each -> assertThat(join(each)).isEqualTo(expected));
        }
        assertThat(transport.sent()).filteredOn(sent -> sent.keys().size() > 1).hasSize(1);
    }

    @Test
    void theProbeWritesNothing() {
        List<CompletionStage<Answer>> all = manyUnanswered(over(connect(proxy.uri())));
        proxy.pass();
        all.forEach(each -> join(each));

        assertThat(server.command("DBSIZE")).isEqualTo(Integer.toString(MANY));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyAdditionEndsWhenTheConnectionBreaksUnderALongQueue(boolean sharesAlready) {
        AtomicReference<CompletableFuture<List<String>>> stuck = new AtomicReference<>();
        AdditionBatcher additions =
                over(new Intercepting(connect(proxy.uri()), send -> stuck.get() == null ? send.get() : stuck.get()));
        if (sharesAlready) {
            List<CompletionStage<Answer>> first = manyUnanswered(additions);
            proxy.pass();
            first.forEach(each -> join(each));
        }
        stuck.set(new CompletableFuture<>());
        List<CompletableFuture<Answer>> all = IntStream.range(0, 200_000)
                .mapToObj(i -> additions.add("views" + i, 1).toCompletableFuture())
                .toList();

        stuck.get().completeExceptionally(BackendUnavailableException.transientFailure("no connection", null));

        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> all.stream().allMatch(CompletableFuture::isDone));
    }

    /** As a proxy that runs a shared command, and then reports an error of its own. */
    private static final class FailingAfterwards extends ForwardingTransport {

        FailingAfterwards(RedisTransport transport) {
            super(transport);
        }

        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            return super.eval(script, keys, args).thenApply(reply -> {
                if (keys.size() > 1 && !args.get(0).isEmpty())
                    throw ServerErrors.classify("ERR the backend has timed out");
                return reply;
            });
        }

        @Override
        protected RedisTransport node(RedisTransport node) {
            return this;
        }
    }

    @Test
    void aTransportThatThrewKeepsNoLaterAdditionWaiting() {
        AtomicBoolean broken = new AtomicBoolean(true);
        AdditionBatcher additions = over(connect(server.uri()).telling(script -> {
            if (broken.get()) throw new IllegalStateException("a wrapper of the application");
        }));
        for (int i = 0; i < MANY; i++) {
            assertThat(Futures.ask(() -> additions.add("hits", 1))).isCompletedExceptionally();
        }
        broken.set(false);
        assertThat(join(additions.add("hits", 1))).isEqualTo(new Answer.Done(1, true));
    }
}
