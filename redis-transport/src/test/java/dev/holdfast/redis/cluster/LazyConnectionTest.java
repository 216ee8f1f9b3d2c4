package dev.holdfast.redis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.connection.Address;
import dev.holdfast.redis.connection.CommandConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Commands to a node before, while and after it is connected. */
class LazyConnectionTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final VirtualTime time = new VirtualTime();
    private final List<CompletableFuture<CommandConnection>> attempts = new ArrayList<>();
    private final List<List<String>> sent = new ArrayList<>();
    private final LazyConnection lazy = new LazyConnection(new Address("127.0.0.1", 7000), time, TIMEOUT, () -> {
        CompletableFuture<CommandConnection> attempt = new CompletableFuture<>();
        attempts.add(attempt);
        return attempt;
    });
    private final RecordingConnection recording = new RecordingConnection();

    @Test
    void aCommandWaitsUntilTheConnectionIsOpen() {
        CompletableFuture<List<String>> reply = ask();
        assertThat(reply).isNotDone();
        attempts.get(0).complete(recording);
        assertThat(reply).isCompletedWithValue(List.of("PING"));
        assertThat(ask()).isCompletedWithValue(List.of("PING"));
        assertThat(attempts).hasSize(1);
    }

    @Test
    void aCommandThatWaitedForTooLongIsNotSent() {
        CompletableFuture<List<String>> reply = ask();
        time.advance(TIMEOUT);
        assertThat(reply.handle((answer, failure) -> failure).join())
                .isInstanceOfSatisfying(
                        BackendUnavailableException.class,
                        e -> assertThat(e.isTransient()).isTrue());
        attempts.get(0).complete(recording);
        assertThat(sent).isEmpty();
    }

    @Test
    void afterAFailureTheNextAttemptIsDelayed() {
        CompletableFuture<List<String>> reply = ask();
        RuntimeException refused = BackendUnavailableException.transientFailure("refused", null);
        attempts.get(0).completeExceptionally(refused);
        assertThat(reply.handle((answer, failure) -> failure).join()).isSameAs(refused);
        assertThat(ask()).isCompletedExceptionally();
        assertThat(attempts).hasSize(1);
        assertThat(lazy.isDown()).isTrue();
        time.advance(Duration.ofMillis(101));
        CompletableFuture<List<String>> again = ask();
        attempts.get(1).complete(recording);
        assertThat(again).isCompletedWithValue(List.of("PING"));
        assertThat(lazy.isDown()).isFalse();
    }

    @Test
    void aConnectionOpenedAfterCloseIsClosed() {
        ask();
        lazy.close();
        attempts.get(0).complete(recording);
        assertThat(recording.closed).isTrue();
    }

    private CompletableFuture<List<String>> ask() {
        return lazy.whenOpen(connection -> connection.command(List.of("PING"))).toCompletableFuture();
    }

    private final class RecordingConnection implements CommandConnection {

        private boolean closed;

        @Override
        public CompletionStage<List<String>> command(List<String> parts) {
            sent.add(parts);
            return CompletableFuture.completedFuture(parts);
        }

        @Override
        public boolean isUp() {
            return true;
        }

        @Override
        public void drop() {}

        @Override
        public void close() {
            closed = true;
        }
    }
}
