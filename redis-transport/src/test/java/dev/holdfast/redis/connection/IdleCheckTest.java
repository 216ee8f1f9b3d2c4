package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.testing.FailingTime;
import dev.holdfast.lock.testing.FailingTime.InjectedError;
import dev.holdfast.lock.testing.VirtualTime;
import dev.holdfast.redis.Script;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** An {@link Error} while a connection is validated. */
class IdleCheckTest implements CommandConnection {

    private final VirtualTime clock = new VirtualTime();
    private final FailingTime time = new FailingTime(clock);
    private final IdleCheck check = new IdleCheck(this, time);
    private final List<String> sent = new ArrayList<>();
    private CompletableFuture<List<String>> firstPing = CompletableFuture.completedFuture(List.of());

    @Test
    void aCommandWhosePingThrewIsNeverSentAndTheNextOneIs() {
        time.failCall(1);
        assertThatThrownBy(() -> check.afterPing(() -> command(List.of("first"))))
                .isInstanceOf(InjectedError.class);
        assertThat(check.afterPing(() -> command(List.of("next")))).isCompleted();
        assertThat(sent).containsExactly("PING", "next");
    }

    @Test
    void aConnectionStaysIdleUntilItsFirstPingHasEnded() {
        firstPing = new CompletableFuture<>();
        Script script = Script.of("any", "return {}");
        clock.advance(Duration.ofSeconds(7));
        CompletionStage<?> call = check.afterPing(() -> command(List.of("first")));
        clock.advance(Duration.ofSeconds(1));
        assertThat(call).isCompletedExceptionally();
        assertThat(check.delays(script)).as("the retry").isTrue();
        firstPing.complete(List.of("PONG"));
        assertThat(check.delays(script)).isFalse();
    }

    @Override
    public CompletionStage<List<String>> command(List<String> parts, boolean untimed) {
        if (firstPing.isDone()) return command(parts);
        return untimed ? firstPing : CompletableFuture.failedFuture(new OutcomeUnknownException("timed out", null));
    }

    @Override
    public CompletionStage<List<String>> command(List<String> parts) {
        sent.addAll(parts);
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public boolean isUp() {
        return true;
    }

    @Override
    public void drop() {}

    @Override
    public void close() {}
}
