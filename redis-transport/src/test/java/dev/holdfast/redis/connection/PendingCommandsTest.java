package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.internal.RequestTags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Replies that are out of step, and commands for which there is no connection. */
class PendingCommandsTest {

    private final VirtualTime time = new VirtualTime();
    private final Down connection = new Down();
    private final PendingCommands commands = new PendingCommands(
            time,
            Duration.ofSeconds(2),
            ServerErrors::classify,
            thread -> false,
            connection::drop,
            connection::openAnother);

    private PendingCommands.Command sent(String tag) {
        PendingCommands.Command command =
                commands.begin(List.of("EVALSHA", "1f", "0", tag), null, false, false, failure -> {});
        command.markSent();
        return command;
    }

    private static Throwable failure(CompletionStage<?> stage) {
        assertThat(stage).isCompletedExceptionally();
        return stage.handle((value, failure) -> failure).toCompletableFuture().join();
    }

    @Test
    void aCommandThatEndsOutOfOrderIsNoLongerPending() {
        PendingCommands.Command read = sent("read");
        PendingCommands.Command write = commands.begin(List.of("SET", "k", "v"), null, false, true, failure -> {});
        commands.close();
        assertThat(commands.mayRunLate()).isFalse();

        write.fail(new IllegalStateException("cancelled"));
        assertThat(commands.mayRunLate()).isTrue();

        read.received(List.of("value"), null);
        time.advance(Duration.ofSeconds(1));
        assertThat(time.pending()).as("the timer stops with an empty queue").isZero();
    }

    @Test
    void noNumberPassesForATag() {
        for (int i = 0; i < 2_000; i++) assertThat(RequestTags.next()).doesNotMatch("-?\\w*");
    }

    @Test
    void afterAMismatchNoReplyCountsUntilTheConnectionIsReplaced() {
        String tag = RequestTags.next();
        PendingCommands.Command first = sent(RequestTags.next());
        PendingCommands.Command second = sent(RequestTags.next());
        PendingCommands.Command third = sent(tag);

        first.received(List.of("9"), null);
        second.received(List.of(), "NOSCRIPT No matching script.");
        third.received(List.of("done", tag), null);

        assertThat(connection.drops).isPositive();
        assertThat(failure(second.outcome())).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failure(third.outcome())).isInstanceOf(OutcomeUnknownException.class);

        commands.broken(new IllegalStateException("dropped"));
        PendingCommands.Command later = sent(tag);
        later.received(List.of("done " + tag), null);
        assertThat(later.outcome()).isCompletedWithValue(List.of("done " + tag));
    }

    @Test
    void theReplyToAStandInForAFailedCommandIsNoMismatch() {
        PendingCommands.Command replayed = sent(RequestTags.next());
        assertThat(replayed.failAsBroken()).isTrue();

        replayed.received(List.of("PONG"), null);

        assertThat(connection.drops).isZero();
    }

    @Test
    void aLateReplyOfAnotherRequestDropsTheConnection() {
        PendingCommands.Command timedOut = sent(RequestTags.next());
        time.advance(Duration.ofSeconds(3));
        assertThat(failure(timedOut.outcome())).isInstanceOf(OutcomeUnknownException.class);

        timedOut.received(List.of("done", RequestTags.next()), null);

        assertThat(connection.drops).isPositive();
    }

    private BackendUnavailableException notSent() {
        return (BackendUnavailableException) failure(commands.notSent(connection, false));
    }

    @Test
    void aLongOutageIsProbedOneConnectionAtATime() {
        commands.broken(new IllegalStateException("reset"));
        assertThat(notSent()).hasMessageEndingWith("no connection at the moment");
        assertThat(connection.probes).isEmpty();

        for (int i = 0; i < 10; i++) {
            time.advance(Duration.ofSeconds(1));
            assertThat(notSent().isTransient()).isTrue();
        }
        assertThat(connection.probes).hasSize(1);

        connection.probes.get(0).completeExceptionally(new IllegalStateException("Connection refused"));
        assertThat(notSent())
                .hasMessageEndingWith("Connection refused")
                .matches(BackendUnavailableException::isTransient);
        assertThat(connection.probes).hasSize(1);
    }

    @Test
    void aRejectedLoginIsForgottenWithItsOutage() {
        commands.broken(new IllegalStateException("reset"));
        time.advance(Duration.ofSeconds(1));
        assertThat(notSent().isTransient()).isTrue();
        connection.probes.get(0).completeExceptionally(ServerErrors.classify("WRONGPASS invalid password"));
        assertThat(notSent()).hasMessageContaining("WRONGPASS").matches(failure -> !failure.isTransient());

        sent("untagged").received(List.of("PONG"), null);
        commands.broken(new IllegalStateException("reset"));

        assertThat(notSent()).hasMessageNotContaining("WRONGPASS").matches(BackendUnavailableException::isTransient);
    }

    private static final class Down implements CommandConnection {

        private final List<CompletableFuture<CommandConnection>> probes = new ArrayList<>();
        private int drops;

        @Override
        public CompletionStage<CommandConnection> openAnother(Duration extraTimeout) {
            probes.add(new CompletableFuture<>());
            return probes.get(probes.size() - 1);
        }

        @Override
        public CompletionStage<List<String>> command(List<String> parts) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isUp() {
            return false;
        }

        @Override
        public void drop() {
            drops++;
        }

        @Override
        public void close() {}
    }
}
