package dev.holdfast.redis.lettuce;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.ClientClock;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.ServerErrors;
import dev.holdfast.redis.connection.CommandConnection;
import dev.holdfast.redis.connection.PendingCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The races of a single command between the timer's thread and the event loop. */
class LettuceCommandTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Function<Duration, CompletionStage<CommandConnection>> UNREACHABLE =
            extraTimeout -> new CompletableFuture<>();

    private final VirtualTime time = new VirtualTime();
    private final PendingCommands pendingCommands =
            new PendingCommands(time, TIMEOUT, ServerErrors::classify, thread -> false, () -> {}, UNREACHABLE);

    @Test
    void aReplyDuringTheTimeoutDoesNotTurnItIntoARefusal() {
        LettuceCommand command = sent(pendingCommands);
        command.setOutput(new CommandOutput<>(StringCodec.UTF8, List.of("1")) {
            @Override
            public void setError(String words) {
                super.setError(words);
                command.complete();
            }
        });
        time.advance(TIMEOUT.multipliedBy(2));
        assertThat(command.pending()
                        .outcome()
                        .handle((reply, failure) -> failure)
                        .join())
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void afterAStandstillTheRepliesAreReadFirst() {
        ClientClock clock = new ClientClock(time);
        PendingCommands stopped =
                new PendingCommands(clock, TIMEOUT, ServerErrors::classify, thread -> false, () -> {}, UNREACHABLE);
        LettuceCommand answered = sent(stopped);
        LettuceCommand unanswered = sent(stopped);
        clock.stall();
        time.advance(TIMEOUT.multipliedBy(2));
        clock.resume();
        answered.complete();
        assertThat(answered.pending().outcome()).isCompleted();
        assertThat(unanswered.pending().outcome()).isNotDone();
        time.advance(TIMEOUT.dividedBy(8));
        assertThat(unanswered.pending().outcome()).isCompletedExceptionally();
    }

    @Test
    void commandsStillTimeOutAfterDroppingTheConnectionFailed() {
        PendingCommands failing = new PendingCommands(
                time,
                TIMEOUT,
                ServerErrors::classify,
                thread -> false,
                () -> {
                    throw new IllegalStateException("cannot be dropped");
                },
                UNREACHABLE);
        sent(failing);
        sent(failing);
        LettuceCommand later = null;
        for (int i = 0; i < 100; i++) {
            if (i == 85) later = sent(failing);
            try {
                time.advance(TIMEOUT.dividedBy(8));
            } catch (IllegalStateException e) {
                assertThat(e).hasMessage("cannot be dropped");
            }
        }
        assertThat(later.pending().outcome()).isCompletedExceptionally();
    }

    /** With an application's options Lettuce writes its commands again after a reconnect. */
    @Test
    void aCommandIsWrittenOnceAndNeverAfterItsTimeout() {
        LettuceCommand written = sent(pendingCommands);
        assertThat(encoded(written)).doesNotContain("EVALSHA");
        assertThat(written.pending().outcome()).isCompletedExceptionally();
        LettuceCommand queued = command(List.of(), pendingCommands);
        time.advance(TIMEOUT.multipliedBy(2));
        assertThat(encoded(queued)).doesNotContain("EVALSHA");
    }

    private static String encoded(LettuceCommand command) {
        ByteBuf buffer = Unpooled.buffer(64);
        command.encode(buffer);
        return buffer.toString(StandardCharsets.UTF_8);
    }

    @Test
    void argumentsAreEncodedAsLettuceEncodesThem() {
        List<String> words =
                List.of("", "9 bytes..", "10 bytes..", "h\u00e4lt \u20ac \ud83d\udd12", "half \ud83d", "*1\r\n$1\r\n");
        LettuceCommand command = command(words, pendingCommands);
        ByteBuf ours = Unpooled.buffer();
        command.encode(ours);
        ByteBuf theirs = Unpooled.buffer();
        new Command<>(CommandType.EVALSHA, null, command.getArgs()).encode(theirs);
        assertThat(ours.toString(StandardCharsets.UTF_8)).isEqualTo(theirs.toString(StandardCharsets.UTF_8));
        List<String> many = Collections.nCopies(300, "x".repeat(100));
        ours.clear();
        command(many, pendingCommands).encode(ours);
        assertThat(ours.toString(StandardCharsets.UTF_8))
                .startsWith("*301\r\n$7\r\nEVALSHA\r\n$100\r\nx")
                .endsWith("x\r\n");
    }

    private static LettuceCommand sent(PendingCommands pendingCommands) {
        LettuceCommand command = command(List.of(), pendingCommands);
        command.encode(Unpooled.buffer(64));
        return command;
    }

    private static LettuceCommand command(List<String> arguments, PendingCommands pendingCommands) {
        List<String> parts = new ArrayList<>(arguments);
        parts.add(0, "EVALSHA");
        return new LettuceCommand(parts, null, false, false, pendingCommands);
    }
}
