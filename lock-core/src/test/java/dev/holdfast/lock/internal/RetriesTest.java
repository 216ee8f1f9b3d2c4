package dev.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

@SuppressWarnings("StaticAssignmentOfThrowable") // constants whose stack traces nobody reads
class RetriesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Throwable BUSY = BackendUnavailableException.transientFailure("busy", null);
    private static final Throwable REFUSED = BackendUnavailableException.permanentFailure("no permission", null);
    private static final Throwable LOST = new OutcomeUnknownException("no answer", null);

    private final VirtualTime time = new VirtualTime();
    private final Retries retries = new Retries(time, PATIENCE);
    private final Script script = new Script();

    /** Returns the given answers in order, and repeats the last one. */
    private static final class Script {

        private final Deque<Object> answers = new ArrayDeque<>();
        private int taken;

        Script of(Object... told) {
            answers.addAll(Arrays.asList(told));
            return this;
        }

        CompletionStage<String> take() {
            taken++;
            Object answer = answers.size() > 1 ? answers.poll() : answers.peek();
            return answer instanceof Throwable failure
                    ? CompletableFuture.failedFuture(failure)
                    : CompletableFuture.completedFuture((String) answer);
        }
    }

    private CompletableFuture<String> repeatable() {
        return retries.send("feature \"n\"", true, RetryLimit.NEW_CALL, script::take);
    }

    private CompletableFuture<String> atMostOnce() {
        return retries.send("feature \"n\"", false, RetryLimit.NEW_CALL, script::take);
    }

    @Test
    void requestsCertainlyNotDoneAreRetried() {
        script.of(BUSY, BUSY, "done");
        CompletableFuture<String> result = atMostOnce();
        assertThat(result).isNotDone();
        time.advance(PATIENCE);
        assertThat(result).isCompletedWithValue("done");
        assertThat(script.taken).isEqualTo(3);
    }

    @Test
    void aRefusalIsNotTakenAgain() {
        script.of(REFUSED);
        assertThatThrownBy(() -> Futures.join(repeatable()))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessage("no permission");
        assertThat(script.taken).isOne();
    }

    @Test
    void anUnknownOutcomeIsRepeatedOnlyWhereThatIsHarmless() {
        script.of(LOST, "done");
        assertThatThrownBy(() -> Futures.join(atMostOnce()))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("feature \"n\"");
        assertThat(script.taken).isOne();

        Script again = new Script().of(LOST, "done");
        CompletableFuture<String> result = retries.send("feature", true, RetryLimit.NEW_CALL, again::take);
        time.advance(PATIENCE);
        assertThat(result).isCompletedWithValue("done");
    }

    @Test
    void thePatienceEnds() {
        script.of(BUSY);
        CompletableFuture<String> result = repeatable();
        time.advance(PATIENCE.multipliedBy(2));
        assertThatThrownBy(() -> Futures.join(result))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("not done within 2 s: busy");
    }

    @Test
    void oneUnknownTryMakesTheOutcomeUnknownEvenIfLaterTriesWereRefused() {
        script.of(LOST, BUSY);
        CompletableFuture<String> result = repeatable();
        time.advance(PATIENCE.multipliedBy(2));
        assertThatThrownBy(() -> Futures.join(result)).isInstanceOf(OutcomeUnknownException.class);

        Script refused = new Script().of(LOST, REFUSED);
        CompletableFuture<String> other = retries.send("feature", true, RetryLimit.NEW_CALL, refused::take);
        time.advance(PATIENCE.multipliedBy(2));
        assertThatThrownBy(() -> Futures.join(other)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void exceptionsOfTheRequestReachTheCallerUnchanged() {
        script.of(new IllegalArgumentException("bad codec"));
        assertThatThrownBy(() -> Futures.join(repeatable()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("bad codec");
        CompletableFuture<String> thrown = retries.send("feature", true, RetryLimit.NEW_CALL, () -> {
            throw new UnsupportedOperationException("this store keeps none");
        });
        assertThatThrownBy(() -> Futures.join(thrown)).isInstanceOf(UnsupportedOperationException.class);
    }
}
