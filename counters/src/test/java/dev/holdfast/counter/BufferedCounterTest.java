package dev.holdfast.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.counter.spi.Operation.Add;
import dev.holdfast.lock.testing.Logs;
import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Flushes whose answers are lost, refused or late, in virtual time. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BufferedCounterTest {

    private final VirtualTime time = new VirtualTime();
    private final HeldStore store = new HeldStore(time);
    private final List<String> heard = new ArrayList<>();
    private final Counters client = Counters.builder(store)
            .time(time)
            .patience(Duration.ofSeconds(2))
            .callbacks(Runnable::run)
            .listener(new CounterListener() {
                @Override
                public void flushFailed(String name, long amount, Throwable failure) {
                    heard.add("failed " + amount);
                }

                @Override
                public void unaccounted(String name, long amount, Throwable failure) {
                    heard.add("unaccounted " + amount);
                }
            })
            .build();
    private final BufferedCounter buffer = client.buffered(
            "c", BufferOptions.defaults().withInterval(Duration.ofSeconds(10)).withThreshold(1 << 20));

    @BeforeEach
    void hold() {
        buffer.flush();
        store.holding = true;
    }

    private void answerAll() {
        while (store.waiting() > 0) store.answer();
    }

    private static String outcome(CompletionStage<?> stage) {
        return HeldCounter.outcome(stage);
    }

    @Test
    void atTheExitAdditionsAreSentAtOnceAndThoseBehindAFlushTogether() {
        assertThat(((WriteBehind) buffer).flushAtExit()).isDone();
        for (int i = 0; i < 100; i++) buffer.increment();
        answerAll();
        assertThat(store.operations()).containsExactly(Add.of(1), Add.of(99));
    }

    @Test
    void nothingIsSentForNothing() {
        buffer.add(5);
        buffer.add(-5);
        time.advance(Duration.ofMinutes(1));
        assertThat(store.opened).isEmpty();
        assertThat(store.sent).isEmpty();
    }

    @Test
    void aWriteWithALostAnswerIsRepeatedAndTakesEffectOnce() {
        buffer.add(5);
        CompletionStage<Void> flush = buffer.flushAsync();
        store.answer();
        store.loseAnswer();
        assertThat(buffer.pending()).isEqualTo(5);
        buffer.add(2);
        time.advance(Duration.ofMillis(10));
        store.answer();
        assertThat(outcome(flush)).isEqualTo("null");
        assertThat(buffer.pending()).isEqualTo(2);
        assertThat(store.value("c")).isEqualTo(5);
        assertThat(heard).isEmpty();
    }

    @Test
    void amountsCertainlyNotWrittenGoWithTheNextFlush() {
        buffer.add(5);
        CompletionStage<Void> flush = buffer.flushAsync();
        store.answer();
        store.turnAway(false);
        assertThat(outcome(flush)).isEqualTo("BackendUnavailableException");
        assertThat(buffer.pending()).isEqualTo(5);
        assertThat(heard).containsExactly("failed 5");
        buffer.add(1);
        time.advance(Duration.ofSeconds(10));
        answerAll();
        assertThat(store.value("c")).isEqualTo(6);
        assertThat(buffer.pending()).isZero();
        assertThat(buffer.unaccounted()).isZero();
    }

    /** Lets the flush's request fail without a reply until the retry timeout has passed. */
    private void hang(CompletionStage<Void> flush, Runnable loss) {
        while (outcome(flush).equals("open")) {
            loss.run();
            time.advance(Duration.ofMillis(400));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFlushThatOutlastsTheRetryTimeoutIsRepeatedSoonAndTakesEffectOnce(boolean wasExecuted) {
        buffer.add(5);
        CompletionStage<Void> flush = buffer.flushAsync();
        store.answer();
        hang(flush, wasExecuted ? store::loseAnswer : store::loseRequest);
        assertThat(outcome(flush)).isEqualTo("OutcomeUnknownException");
        assertThat(buffer.pending()).isEqualTo(5);
        buffer.add(2);
        time.advance(Duration.ofSeconds(1));
        answerAll();
        assertThat(store.value("c")).isEqualTo(7);
        assertThat(buffer.pending()).isZero();
        assertThat(buffer.unaccounted()).isZero();
        assertThat(heard).containsExactly("failed 5");
    }

    @Test
    void otherCallsOnTheCounterNeitherJoinNorInvalidateAnUnconfirmedFlush() {
        AtomicCounter counter = client.counter("c", buffer.options().counter());
        counter.incrementAsync();
        buffer.add(50);
        CompletionStage<Void> flush = buffer.flushAsync();
        counter.incrementAsync();
        store.answer();
        store.answer();
        hang(flush, store::loseRequest);
        answerAll();
        counter.incrementAsync();
        answerAll();
        time.advance(Duration.ofSeconds(1));
        answerAll();
        assertThat(store.sent).extracting(request -> request.operation()).containsOnly(Add.of(1), Add.of(50));
        assertThat(store.value("c")).isEqualTo(52);
        assertThat(buffer.unaccounted()).isZero();
    }

    @Test
    void aRefusalOfTheRepetitionDoesNotProveThatNothingWasWritten() {
        buffer.add(5);
        CompletionStage<Void> flush = buffer.flushAsync();
        store.answer();
        hang(flush, store::loseAnswer);
        hang(buffer.flushAsync(), () -> store.turnAway(false));
        buffer.flushAsync();
        answerAll();
        assertThat(store.value("c")).isEqualTo(5);
        assertThat(buffer.pending()).isZero();
    }

    @Test
    void anAmountWhoseSessionHasExpiredIsUnaccountedForAndLaterOnesAreWritten() {
        buffer.add(-5);
        CompletionStage<Void> first = buffer.flushAsync();
        store.answer();
        hang(first, store::loseRequest);
        buffer.add(7);
        CompletionStage<Void> second = buffer.flushAsync();
        store.denySession();
        answerAll();
        assertThat(outcome(second)).isEqualTo("OutcomeUnknownException");
        assertThat(store.value("c")).isEqualTo(7);
        assertThat(buffer.unaccounted()).isEqualTo(5);
        assertThat(buffer.pending()).isZero();
        assertThat(heard).containsExactly("failed -5", "unaccounted -5");
    }

    @Test
    void closingGivesUpAnAmountWithoutAReply() {
        buffer.add(5);
        CompletionStage<Void> closed = ((WriteBehind) buffer).closeAsync();
        store.answer();
        hang(closed, store::loseRequest);
        assertThat(buffer.unaccounted()).isEqualTo(5);
        assertThat(buffer.pending()).isZero();
    }

    /** The request is lost, and the store has lost the session when it is repeated. */
    private void loseTheSession() {
        store.loseRequest();
        time.advance(Duration.ofMillis(400));
        store.denySession();
    }

    @Test
    void aFlushAskedForWhileOneIsUnderWayTakesWhatCameInBetween() {
        buffer.add(1);
        CompletionStage<Void> first = buffer.flushAsync();
        buffer.add(2);
        CompletionStage<Void> second = buffer.flushAsync();
        buffer.add(4);
        CompletionStage<Void> third = buffer.flushAsync();
        store.answer();
        store.answer();
        assertThat(List.of(outcome(first), outcome(second), outcome(third))).containsExactly("null", "open", "open");
        assertThat(store.value("c")).isEqualTo(1);
        store.answer();
        assertThat(List.of(outcome(second), outcome(third))).containsExactly("null", "null");
        assertThat(store.value("c")).isEqualTo(7);
        assertThat(store.sent).hasSize(2);
    }

    @Test
    @DisplayName("A flush requested while an answer is lost reports that part of the additions is unaccounted for")
    void aFlushReportsTheUnknownOutcomeOfTheOneBefore() {
        buffer.add(5);
        time.advance(Duration.ofSeconds(10));
        store.answer();
        CompletionStage<Void> nothingNew = buffer.flushAsync();
        buffer.add(2);
        CompletionStage<Void> withMore = buffer.flushAsync();
        loseTheSession();
        assertThat(outcome(withMore)).as("its own is sent first").isEqualTo("open");
        CompletionStage<Void> later = buffer.flushAsync();
        answerAll();
        assertThat(outcome(nothingNew)).isEqualTo("OutcomeUnknownException");
        assertThat(outcome(withMore)).isEqualTo("OutcomeUnknownException");
        assertThat(outcome(later)).as("asked for when that was known").isEqualTo("null");
        assertThat(store.value("c")).isEqualTo(2);
        assertThat(buffer.unaccounted()).isEqualTo(5);
        assertThat(heard).containsExactly("unaccounted 5");
    }

    @Test
    void aFlushWithNothingToSendReportsTheUnknownOutcomeOfTheOneBefore() {
        buffer.add(5);
        time.advance(Duration.ofSeconds(10));
        store.answer();
        CompletionStage<Void> behind = buffer.flushAsync();
        loseTheSession();
        assertThat(outcome(behind)).isEqualTo("OutcomeUnknownException");
        assertThat(buffer.pending()).isZero();
    }

    @Test
    void anOutageIsNoReasonForMoreThanOneFlushAtATime() {
        buffer.add(1);
        time.advance(Duration.ofSeconds(10));
        for (int i = 0; i < 1 << 21; i++) buffer.add(1 << 10);
        assertThat(store.waiting()).isOne();
        assertThat(buffer.pending()).isEqualTo(1 + (1L << 31));
        store.holding = false;
        answerAll();
        buffer.flush();
        assertThat(store.value("c")).isEqualTo(1 + (1L << 31));
    }

    @Test
    void aPendingAmountBeyond64BitsIsReportedAsTheNearestNumber() {
        for (int i = 0; i < 3; i++) buffer.add(Long.MAX_VALUE);
        assertThat(buffer.pending()).isEqualTo(Long.MAX_VALUE);
        store.holding = false;
        answerAll();
        assertThat(store.value("c")).as("the second piece did not fit").isEqualTo(Long.MAX_VALUE);
        client.counter("c").set(Long.MIN_VALUE);
        buffer.flush();
        assertThat(store.value("c")).isEqualTo(Long.MAX_VALUE - 1);
    }

    @Test
    void closingWithoutTheStoreReportsTheFailureAndKeepsTheAmountPending() {
        buffer.add(5);
        store.refusing = true;
        buffer.close();
        assertThat(buffer.pending()).isEqualTo(5);
        assertThat(heard).containsExactly("failed 5");
        assertThat(time.pending()).isZero();
        client.close();
    }

    @Test
    void aClosedBufferLeavesNothingBehind() {
        store.holding = false;
        buffer.add(1);
        buffer.close();
        client.close();
        assertThat(client.inUse()).isZero();
        time.advance(Duration.ofMinutes(10));
        assertThat(time.pending()).as("no interval begins any more").isZero();
    }

    private void loseAFlush() {
        buffer.add(1);
        buffer.flushAsync();
        answerAll();
        buffer.add(5);
        buffer.flushAsync();
        loseTheSession();
    }

    @Test
    void lostFlushesAreLoggedOnceAMinute() {
        try (Logs logs = Logs.of(BufferedCounter.class.getName())) {
            loseAFlush();
            loseAFlush();
            assertThat(buffer.unaccounted()).isEqualTo(10);
            assertThat(logs.warnings())
                    .singleElement()
                    .asString()
                    .contains("\"c\"", "unaccounted()", "session retention");
            time.advance(Duration.ofMinutes(1));
            loseAFlush();
            assertThat(logs.warnings()).hasSize(2);
        }
    }

    @Test
    void aFlushThatSucceedsLaterIsNotLogged() {
        try (Logs logs = Logs.of(BufferedCounter.class.getName())) {
            buffer.add(5);
            buffer.flushAsync();
            store.answer();
            store.turnAway(false);
            buffer.flushAsync();
            answerAll();
            assertThat(store.value("c")).isEqualTo(5);
            assertThat(logs.warnings()).isEmpty();
        }
    }
}
