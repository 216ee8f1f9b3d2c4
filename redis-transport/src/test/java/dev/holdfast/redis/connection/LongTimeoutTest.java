package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A silent connection with a command timeout of 30 s, in virtual time. */
class LongTimeoutTest {

    private static final List<String> CALL = List.of("INCRBY", "key", "1");
    private static final List<String> LARGE = List.of("SET", "key", "x".repeat(1_000_000));

    private final VirtualTime time = new VirtualTime();
    private final List<Connection> probes = new ArrayList<>();
    private final Connection connection = new Connection();

    @BeforeEach
    void establish() {
        CompletionStage<?> first = connection.command(CALL);
        connection.reply();
        assertThat(first).isCompleted();
    }

    @Test
    void aDeadConnectionIsProbedAfterThreeSecondsAndDropped() {
        CompletionStage<?> call = connection.command(CALL);
        time.advance(Duration.ofMillis(2900));
        assertThat(probes).isEmpty();
        time.advance(Duration.ofMillis(500));
        probes.get(0).reply();
        time.advance(Duration.ofMillis(300));
        assertThat(connection.dropped).isTrue();
        assertThat(call).isCompletedExceptionally();
    }

    @Test
    void callsBegunDuringAStallSucceedThoughTheProbeIsAnsweredFirst() {
        List<CompletionStage<?>> calls = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            calls.add(connection.command(CALL));
            time.advance(Duration.ofSeconds(1));
            assertThat(connection.isUp()).isTrue();
        }
        assertThat(probes).hasSize(1);
        probes.get(0).reply();
        time.advance(Duration.ofMillis(50));
        connection.reply();
        time.advance(Duration.ofSeconds(1));
        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
        assertThat(connection.dropped).isFalse();
    }

    @Test
    void aWaitForReplicasIsNoSilence() {
        var _ = connection.command(List.of("WAIT", "1", "10000"));
        time.advance(Duration.ofSeconds(12));
        assertThat(probes).isEmpty();
        time.advance(Duration.ofSeconds(2));
        assertThat(probes).hasSize(1);
    }

    @Test
    void aLargeRequestHasTheWholeTimeout() {
        CompletionStage<?> call = connection.command(LARGE);
        passWithAnsweredProbes(29);
        connection.reply();
        assertThat(call).isCompleted();
    }

    @Test
    void theRetryOfACallWithASlowReplyHasTime() {
        CompletionStage<?> first = connection.command(CALL);
        passWithAnsweredProbes(4);
        assertThat(first).isCompletedExceptionally();
        connection.sent.clear();
        CompletionStage<?> retry = connection.command(CALL);
        passWithAnsweredProbes(28);
        connection.reply();
        assertThat(retry).isCompleted();
    }

    @Test
    void aSecondCallerDoesNotCutOffALargeRequest() {
        CompletionStage<?> upload = connection.command(LARGE);
        passWithAnsweredProbes(7);
        CompletionStage<?> second = new IdleCheck(connection, time).afterPing(() -> connection.command(CALL));
        passWithAnsweredProbes(20);
        connection.reply();
        assertThat(upload).isCompleted();
        assertThat(second).isCompleted();
    }

    @Test
    void aTopologyQueryDoesNotCutOffARetry() {
        CompletionStage<?> first = connection.command(CALL);
        passWithAnsweredProbes(4);
        assertThat(first).isCompletedExceptionally();
        connection.sent.clear();
        CompletionStage<?> retry = connection.command(CALL);
        var _ = connection.command(List.of("CLUSTER", "NODES"), true);
        passWithAnsweredProbes(20);
        connection.reply();
        assertThat(retry).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "CLUSTER"})
    void withoutATransferAnyCheckFindsADeadConnection(String check) {
        var _ = connection.command(List.of(check), true);
        passWithAnsweredProbes(4);
        assertThat(connection.dropped).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"EVALSHA", "HELLO"})
    void aRenewalOrItsRoleCheckBehindALargeRequestFindsADeadConnection(String command) {
        var _ = connection.command(LARGE);
        passWithAnsweredProbes(10);
        connection
                .pending
                .begin(List.of(command), null, true, false, failure -> {})
                .markSent();
        passWithAnsweredProbes(2);
        assertThat(connection.dropped).isFalse();
        passWithAnsweredProbes(2);
        assertThat(connection.dropped).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRenewalBehindASlowTransferIsCutOffOnlyOnce(boolean upload) {
        List<String> transfer = upload ? LARGE : CALL;
        var _ = connection.command(transfer);
        CompletionStage<?> renewal = connection.command(List.of("EVALSHA"), true);
        passWithAnsweredProbes(4);
        assertThat(renewal).isCompletedExceptionally();
        connection.sent.clear();
        CompletionStage<?> transferAgain = connection.command(transfer);
        CompletionStage<?> renewalAgain = connection.command(List.of("EVALSHA"), true);
        passWithAnsweredProbes(15);
        connection.reply();
        assertThat(transferAgain).isCompleted();
        assertThat(renewalAgain).isCompleted();
    }

    @Test
    void onlyTheOldestRequestDefersTheProbe() {
        var _ = connection.command(LARGE);
        connection.reply();
        List<CompletionStage<?>> calls = List.of(connection.command(CALL), connection.command(LARGE));
        passWithAnsweredProbes(4);
        assertThat(calls).allSatisfy(call -> assertThat(call).isCompletedExceptionally());
    }

    @Test
    void earlyProbesResumeOneTimeoutAfterADrop() {
        var _ = connection.command(CALL);
        passWithAnsweredProbes(4);
        assertThat(connection.dropped).isTrue();
        time.advance(Duration.ofSeconds(30));
        CompletionStage<?> call = connection.command(CALL);
        passWithAnsweredProbes(4);
        assertThat(call).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLoneWriteIsProbedAfterTwoTimeoutsAndAStalledConnectionIsKept(boolean write) {
        PendingCommands.Command lone = connection.pending.begin(LARGE, null, false, write, failure -> {});
        lone.markSent();
        time.advance(Duration.ofSeconds(59));
        assertThat(probes).isEmpty();
        time.advance(Duration.ofSeconds(2));
        assertThat(probes).hasSize(write ? 1 : 0);
        lone.received(List.of("1"), null);
        passWithAnsweredProbes(2);
        assertThat(connection.dropped).isFalse();
        assertThat(connection.isUp()).isTrue();
    }

    private void passWithAnsweredProbes(int seconds) {
        for (int i = 0; i < seconds * 10; i++) {
            time.advance(Duration.ofMillis(100));
            probes.forEach(Connection::reply);
        }
    }

    private final class Connection implements CommandConnection {

        private final PendingCommands pending = new PendingCommands(
                time, Duration.ofSeconds(30), ServerErrors::classify, thread -> false, this::drop, this::openAnother);
        private final List<PendingCommands.Command> sent = new ArrayList<>();
        private boolean dropped;

        void reply() {
            while (!sent.isEmpty()) sent.remove(0).received(List.of("1"), null);
        }

        @Override
        public CompletionStage<List<String>> command(List<String> parts) {
            return command(parts, false);
        }

        @Override
        public CompletionStage<List<String>> command(List<String> parts, boolean untimed) {
            PendingCommands.Command command = pending.begin(parts, null, untimed, false, failure -> {});
            command.markSent();
            sent.add(command);
            return command.outcome();
        }

        @Override
        public CompletionStage<CommandConnection> openAnother(Duration extraTimeout) {
            Connection probe = new Connection();
            probes.add(probe);
            return CompletableFuture.completedFuture(probe);
        }

        @Override
        public boolean isUp() {
            return !pending.isSilent();
        }

        @Override
        public void drop() {
            dropped = true;
        }

        @Override
        public void close() {}
    }
}
