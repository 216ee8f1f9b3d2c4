package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.LeaseHolder;
import dev.holdfast.lock.spi.Subscription;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections for commands and for messages whose servers, and their counts, are up to the test. */
class CheckedPubSubTest {

    private static final String CHANNEL = "shop:holdfast:client:a";

    /** Longer than it takes to replace a connection. */
    private static final Duration LONG = Duration.ofSeconds(5);

    private final VirtualTime time = new VirtualTime();
    private final List<String> heard = new ArrayList<>();
    private final Commands commands = new Commands();
    private final Messages messages = new Messages();
    private final Activity activity = new Activity(time);
    private final CheckedPubSub checked = new CheckedPubSub(commands, messages, activity, time);
    private boolean holds = true;
    private String serverOfCommands = "one";
    private String count = "1";
    private int suspensions;
    private String runId = "first";
    private Duration serverAhead = Duration.ZERO;

    CheckedPubSubTest() {
        LeaseHolder holder = new LeaseHolder() {
            @Override
            public boolean holds(Predicate<String> names) {
                return holds;
            }

            @Override
            public void suspendedBeforeReconnect() {
                suspensions++;
            }
        };
        activity.track(CHANNEL, holder.onResumed(() -> {}), () -> {});
        commands.whenReopened(checked::checkNow);
    }

    private final class Commands implements CommandConnection {

        private int sent;
        private int dropped;
        private CompletableFuture<List<String>> refusal = new CompletableFuture<>();
        private Runnable reopened = () -> {};

        private CompletionStage<List<String>> publish(List<String> args) {
            sent++;
            if (refusal.isDone()) return refusal;
            if (messages.server.equals(serverOfCommands)) messages.receive(args.get(1));
            String now = Long.toString(1_750_000_000_000L + time.nanos() / 1_000_000 + serverAhead.toMillis());
            return CompletableFuture.completedFuture(List.of(count, now, args.get(1)));
        }

        @Override
        public CompletionStage<List<String>> command(List<String> parts) {
            if (parts.get(0).equals("EVAL")) return publish(parts.subList(3, parts.size()));
            return CompletableFuture.completedFuture(List.of("maxmemory_policy:noeviction", "run_id:" + runId));
        }

        @Override
        public void whenReopened(Runnable task) {
            reopened = task;
        }

        @Override
        public boolean isUp() {
            return true;
        }

        @Override
        public void drop() {
            dropped++;
            serverOfCommands = "two";
            reopened.run();
        }

        @Override
        public void close() {}
    }

    private static final class Messages implements PubSubConnection {

        private String server = "one";
        private boolean leadsToAnother = true;
        private int replaced;
        private Consumer<String> listener = message -> {};
        private Runnable resumed = () -> {};

        @Override
        public Subscription subscribe(String channel, Consumer<String> messages, Runnable resumed) {
            this.listener = messages;
            this.resumed = resumed;
            return () -> {};
        }

        void receive(String message) {
            listener.accept(message);
        }

        @Override
        public boolean isUp() {
            return true;
        }

        @Override
        public void reset() {
            replaced++;
            if (leadsToAnother) server = "two";
            resumed.run();
        }

        @Override
        public void close() {}
    }

    private Subscription subscribe() {
        return checked.subscribe(CHANNEL, heard::add, () -> {});
    }

    @Test
    void oneLostMessageReplacesNothing() {
        subscribe();
        serverOfCommands = "two";
        int sent = commands.sent;
        while (commands.sent == sent) time.step();
        serverOfCommands = "one";
        time.advance(Duration.ofMinutes(1));
        assertThat(messages.replaced).isZero();
    }

    @Test
    void onlyMessagesOfOthersAreHeard() {
        subscribe();
        messages.receive("hello");
        time.advance(Duration.ofMinutes(1));
        assertThat(heard).containsExactly("hello");
        assertThat(messages.replaced).isZero();
        assertThat(commands.sent).isBetween(20, 50);
    }

    @Test
    @DisplayName(
            "after a switch-over the connection for messages is replaced until it leads to the server of the commands")
    void messagesFollowTheCommands() {
        subscribe();
        serverOfCommands = "two";
        time.advance(LONG);
        assertThat(messages.replaced).isEqualTo(1);
        assertThat(commands.dropped).isZero();
        time.advance(Duration.ofMinutes(1));
        assertThat(messages.replaced).isEqualTo(1);
    }

    @Test
    @DisplayName("commands that still go to the old server follow the messages")
    void commandsFollowTheMessages() {
        subscribe();
        messages.server = "two";
        time.advance(LONG.multipliedBy(2));
        assertThat(commands.dropped).isEqualTo(1);
        assertThat(messages.server).isEqualTo(serverOfCommands);
    }

    @Test
    @DisplayName(
            "the connection for commands is dropped once at most where no message ever arrives, and the other seldom")
    void nothingEverArrives() {
        messages.leadsToAnother = false;
        messages.server = "nowhere";
        subscribe();
        time.advance(Duration.ofMinutes(10));
        assertThat(commands.dropped).isEqualTo(1);
        assertThat(messages.replaced).isBetween(10, 100);
    }

    @Test
    @DisplayName("a server that counts nobody, though the message arrives, does not count receivers")
    void aServerThatCountsWronglyIsNotBelieved() {
        assertThat(checked.countsReceivers()).isTrue();
        count = "0";
        subscribe();
        assertThat(checked.countsReceivers()).isFalse();
        time.advance(Duration.ofMinutes(1));
        assertThat(messages.replaced).isZero();
    }

    @Test
    @DisplayName("where the question is refused, counts are not believed, and no connection is replaced")
    void aRefusalMeansThatNothingIsKnown() {
        commands.refusal.completeExceptionally(ServerErrors.classify("NOPERM no permissions"));
        subscribe();
        assertThat(checked.countsReceivers()).isFalse();
        time.advance(Duration.ofMinutes(10));
        assertThat(messages.replaced).isZero();
        assertThat(commands.sent).isLessThan(20);
    }

    @Test
    @DisplayName("without an answer nothing is replaced: the connection for commands has its own timeouts")
    void noAnswerProvesNothing() {
        subscribe();
        commands.refusal.completeExceptionally(
                BackendUnavailableException.transientFailure("there is no connection", null));
        time.advance(Duration.ofMinutes(1));
        assertThat(messages.replaced).isZero();
        assertThat(checked.countsReceivers()).isTrue();
    }

    /** As a virtual machine that was paused, and goes on with the time at which it stopped. */
    @Test
    @DisplayName("a process that stood still without noticing it is told that there was a gap")
    void aStandstillIsNoticedByTheServersClock() {
        List<String> gaps = new ArrayList<>();
        checked.subscribe(CHANNEL, heard::add, () -> gaps.add("gap"));
        serverAhead = Duration.ofMillis(200);
        time.advance(LONG);
        assertThat(gaps).as("clocks are set right by small steps").isEmpty();
        serverAhead = Duration.ofSeconds(1);
        time.advance(LONG);
        assertThat(gaps).hasSize(1);
        time.advance(Duration.ofMinutes(1));
        serverAhead = Duration.ofHours(-1);
        time.advance(Duration.ofMinutes(1));
        assertThat(gaps).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "10, true, first, 1",
        "10, false, first, 0", // a clock step
        "10, true, second, 0", // a failover to a server with another clock
        "1, true, first, 0"
    })
    void onlyAReconnectToTheSameServerWithItsClockAheadIsASuspension(
            int secondsAhead, boolean reconnects, String nextRunId, int expected) {
        subscribe();
        time.advance(LONG);
        serverAhead = Duration.ofSeconds(secondsAhead);
        runId = nextRunId;
        if (reconnects) activity.reconnected();
        time.advance(LONG);
        activity.reconnected();
        time.advance(LONG);
        assertThat(suspensions).isEqualTo(expected);
    }

    @Test
    void theHeartbeatRestsWhileNothingIsHeld() {
        holds = false;
        subscribe();
        time.advance(LONG);
        int sent = commands.sent;
        serverOfCommands = "two";
        time.advance(Duration.ofHours(1));
        assertThat(commands.sent).isEqualTo(sent);
        holds = true;
        time.advance(LONG.multipliedBy(2));
        assertThat(messages.replaced).isEqualTo(1);
    }

    @Test
    void aStandstillRightAfterAnIdlePeriodIsNoticed() {
        List<String> gaps = new ArrayList<>();
        holds = false;
        checked.subscribe(CHANNEL, heard::add, () -> gaps.add("gap"));
        time.advance(Duration.ofHours(1));
        holds = true;
        serverAhead = Duration.ofSeconds(1);
        time.advance(Duration.ofSeconds(3));
        assertThat(gaps).hasSize(1);
    }

    @Test
    void checksEndWithTheSubscription() {
        subscribe().close();
        time.advance(LONG);
        int sent = commands.sent;
        time.advance(Duration.ofMinutes(1));
        assertThat(commands.sent).isEqualTo(sent);
        subscribe();
        checked.close();
        assertThat(time.pending()).isZero();
    }

    @Test
    @DisplayName("a channel that others may listen to is not used for checks")
    void foreignChannelsAreLeftAlone() {
        checked.subscribe("news", heard::add, () -> {});
        time.advance(Duration.ofMinutes(1));
        assertThat(commands.sent).isZero();
    }
}
