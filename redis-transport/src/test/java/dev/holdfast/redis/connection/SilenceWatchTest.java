package dev.holdfast.redis.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.testing.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SilenceWatchTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final VirtualTime time = new VirtualTime();
    private final CompletableFuture<List<String>> probeReply = new CompletableFuture<>();
    private final AtomicInteger drops = new AtomicInteger();

    private final CommandConnection probe = new CommandConnection() {
        @Override
        public CompletionStage<List<String>> command(List<String> parts) {
            return probeReply;
        }

        @Override
        public boolean isUp() {
            return true;
        }

        @Override
        public void drop() {}

        @Override
        public void close() {}
    };

    private final SilenceWatch watch = new SilenceWatch(
            time, TIMEOUT, _ -> CompletableFuture.completedFuture(probe), drops::incrementAndGet, () -> false);

    private void checkAfterATimeout() {
        time.advance(TIMEOUT);
        watch.check(TIMEOUT.toNanos(), true, false, false);
    }

    @Test
    void aProbeThatOvertakesASilentConnectionDropsIt() {
        checkAfterATimeout();
        probeReply.complete(List.of("PONG"));
        assertThat(drops).hasValue(1);
    }

    @Test
    void aProbeOfAnEarlierSilenceDropsNothing() {
        checkAfterATimeout();
        watch.replied();
        checkAfterATimeout();
        checkAfterATimeout();
        assertThat(watch.isSilent()).isTrue();
        probeReply.complete(List.of("PONG"));
        assertThat(drops).hasValue(0);
    }
}
