package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.redis.RedisLeaseStore;
import dev.holdfast.lock.spi.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ScriptRunnerTest {

    private final Script script = Script.load(RedisLeaseStore.class, "lock_renew.lua");
    private final Scripted transport = new Scripted();
    private final ScriptRunner runner = new ScriptRunner(transport);

    @Test
    void theRequestNumberIsAddedAndRemoved() {
        transport.answer = args -> List.of("1", "text", args.get(args.size() - 1));
        assertThat(run("a")).isEqualTo(List.of("1", "text"));
        assertThat(transport.sent).singleElement().asString().matches("evalsha a #\\S+");
    }

    @Test
    void aReplyMayBeOneTextSeparatedBySpaces() {
        transport.answer = args -> List.of("1 text " + args.get(args.size() - 1));
        assertThat(run("a")).isEqualTo(List.of("1", "text"));
    }

    @Test
    void requestNumbersAreUniqueAcrossRunners() {
        transport.answer = args -> List.of("1", args.get(args.size() - 1));
        ScriptRunner other = new ScriptRunner(transport);
        for (int i = 0; i < 100; i++) {
            run("a");
            other.run(script, List.of("key"), List.of("a"))
                    .toCompletableFuture()
                    .join();
        }
        assertThat(transport.sent).hasSize(200).doesNotHaveDuplicates();
    }

    @Test
    void aMissingScriptIsSentOnceAsText() {
        transport.missing = 1;
        transport.answer = args -> List.of("1", args.get(args.size() - 1));
        assertThat(run("a")).isEqualTo(List.of("1"));
        assertThat(transport.sent).hasSize(2);
        assertThat(transport.sent.get(1)).isEqualTo(transport.sent.get(0).replace("evalsha", "eval"));
    }

    @Test
    void aTransportThatThrowsAtTheTextLeavesNobodyWaiting() {
        transport.missing = 1;
        transport.answer = args -> {
            throw new IllegalStateException("a wrapper of the application");
        };
        assertThat(runner.run(script, List.of("key"), List.of("a"))).isCompletedExceptionally();
    }

    @Test
    void aScriptThatIsMissingTwiceIsAnError() {
        transport.missing = 2;
        assertThatThrownBy(() -> run("a")).hasRootCauseInstanceOf(ScriptMissingException.class);
        assertThat(transport.sent).hasSize(2);
    }

    @Test
    void aForeignReplyIsAnUnknownOutcomeAndResetsTheConnection() {
        for (List<String> reply : List.of(
                List.<String>of(),
                List.of("1"),
                List.of(""),
                List.of("1 other"),
                List.of("1", "other"),
                List.of("1", "1", "1 "),
                List.of("1", ""))) {
            int resets = transport.resets;
            transport.answer = args -> reply;
            assertThatThrownBy(() -> run("a")).hasCauseInstanceOf(OutcomeUnknownException.class);
            assertThat(transport.resets).isEqualTo(resets + 1);
        }
    }

    @Test
    void aForeignReplyIsAnUnknownOutcomeEvenIfTheResetFails() {
        transport.answer = args -> List.of("1", "other");
        transport.resetFails = true;
        assertThatThrownBy(() -> runner.run(script, List.of("key"), List.of("a"))
                        .toCompletableFuture()
                        .orTimeout(5, TimeUnit.SECONDS)
                        .join())
                .hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    /** The server was replaced by an older one, and the transport does not know that yet. */
    @Test
    void aServerThatDoesNotKnowTheFirstLineGetsTheScriptWithoutIt() {
        transport.answer = args -> {
            if (transport.sent.size() > 2) return List.of("1", args.get(args.size() - 1));
            throw (BackendUnavailableException) ServerErrors.classify(
                    "ERR Error compiling script (new function): user_script:1: unexpected symbol near '#' ");
        };
        transport.missing = 1;
        assertThat(run("a")).isEqualTo(List.of("1"));
        assertThat(transport.texts).last().asString().doesNotContain("#!");
    }

    @Test
    void aFailureOfTheTransportIsReported() {
        transport.answer = args -> {
            throw BackendUnavailableException.transientFailure("down", null);
        };
        assertThatThrownBy(() -> run("a")).hasCauseInstanceOf(BackendUnavailableException.class);
        assertThat(transport.resets).isZero();
    }

    @Test
    void requestsThatMissAScriptTogetherSendItsTextOnce() {
        transport.answer = args -> List.of("1", args.get(args.size() - 1));
        transport.textArrives = new CompletableFuture<>();
        transport.missing = 1;
        CompletionStage<List<String>> first = runner.run(script, List.of("key"), List.of("a"));
        transport.missing = 1;
        assertThat(run("b")).containsExactly("1");
        // On a cluster the text may have gone to another node.
        transport.missing = 2;
        CompletionStage<List<String>> elsewhere = runner.run(script, List.of("key"), List.of("c"));
        transport.textArrives.complete(true);
        assertThat(List.of(first, elsewhere))
                .allSatisfy(each -> assertThat(each).isCompleted());
        transport.missing = 1;
        run("d");
        assertThat(transport.sent.stream().map(line -> line.substring(0, line.indexOf(" #"))))
                .containsExactly(
                        "evalsha a",
                        "eval a",
                        "evalsha b",
                        "evalsha b",
                        "evalsha c",
                        "evalsha c",
                        "eval c",
                        "evalsha d",
                        "eval d");
    }

    private List<String> run(String argument) {
        return runner.run(script, List.of("key"), List.of(argument))
                .toCompletableFuture()
                .join();
    }

    private static final class Scripted implements RedisTransport {

        private final List<String> sent = new ArrayList<>();
        private final List<String> texts = new ArrayList<>();
        private Function<List<String>, List<String>> answer = args -> List.of();
        private CompletableFuture<Boolean> textArrives = CompletableFuture.completedFuture(true);
        private int missing;
        private int resets;
        private boolean resetFails;

        @Override
        public CompletionStage<List<String>> evalsha(Script script, List<String> keys, List<String> args) {
            texts.add(script.text(server()));
            return reply("evalsha", args);
        }

        @Override
        public CompletionStage<List<String>> eval(Script script, List<String> keys, List<String> args) {
            return reply("eval", args).thenCombine(textArrives, (reply, arrived) -> reply);
        }

        private CompletionStage<List<String>> reply(String operation, List<String> args) {
            sent.add(operation + " " + String.join(" ", args));
            if (missing-- > 0) return CompletableFuture.failedFuture(new ScriptMissingException("NOSCRIPT"));
            try {
                return CompletableFuture.completedFuture(answer.apply(args));
            } catch (BackendUnavailableException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ServerTraits server() {
            return new ServerTraits("7.0.15", true, true);
        }

        @Override
        public void reset() {
            resets++;
            if (resetFails) throw new IllegalStateException("cannot be reset");
        }

        @Override
        public void close() {}
    }
}
