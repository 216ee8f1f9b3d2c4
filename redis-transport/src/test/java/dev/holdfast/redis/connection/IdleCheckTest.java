package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.testing.FailingTime;
import dev.holdfast.lock.testing.FailingTime.InjectedError;
import dev.holdfast.lock.testing.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** An {@link Error} while a connection is validated. */
class IdleCheckTest implements CommandConnection {

    private final FailingTime time = new FailingTime(new VirtualTime());
    private final IdleCheck check = new IdleCheck(this, time);
    private final List<String> sent = new ArrayList<>();

    @Test
    void aCommandWhosePingThrewIsNeverSentAndTheNextOneIs() {
        time.failCall(1);
        assertThatThrownBy(() -> check.afterPing(() -> command(List.of("first"))))
                .isInstanceOf(InjectedError.class);
        assertThat(check.afterPing(() -> command(List.of("next")))).isCompleted();
        assertThat(sent).containsExactly("PING", "next");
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
