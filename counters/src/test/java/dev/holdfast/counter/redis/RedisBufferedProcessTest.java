package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The end of a process that uses a buffered counter. */
@Tag("slow")
@Tag("long")
class RedisBufferedProcessTest {

    private final RedisServer server = RedisServer.shared();
    private final List<String> said = new CopyOnWriteArrayList<>();
    private ChildJvm jvm;

    private void start(Duration interval) throws IOException {
        jvm = ChildJvm.start(
                null,
                ClientLibrary.options(),
                BufferingProgram.class,
                server.uri(),
                Long.toString(interval.toMillis()));
        jvm.listen(said::add, () -> said.add("end"));
        await().atMost(Duration.ofSeconds(60)).until(() -> last("flushed") >= 1_000);
    }

    @AfterEach
    void kill() {
        jvm.kill();
    }

    /** The last number that the process printed after this word; -1 if there is none. */
    private long last(String word) {
        return said.stream()
                .filter(line -> line.startsWith(word + " "))
                .mapToLong(line -> Long.parseLong(line.split(" ")[1]))
                .max()
                .orElse(-1);
    }

    private void awaitEnd() {
        await().atMost(Duration.ofSeconds(60)).until(() -> !jvm.isAlive() && said.contains("end"));
    }

    private long stored() {
        return Long.parseLong(server.command("GET", "holdfast:{c}:count"));
    }

    @Test
    @DisplayName("a process that is asked to end and closes its client loses nothing")
    void aProcessThatClosesLosesNothing() throws IOException {
        start(Duration.ofHours(1));
        // Not with ChildJvm.terminate(): the last lines are needed.
        ProcessHandle.of(jvm.pid()).orElseThrow().destroy();
        awaitEnd();
        assertThat(said).contains("unaccounted 0 pending 0");
        assertThat(last("counted")).isPositive();
        assertThat(stored()).isEqualTo(last("counted"));
    }

    @Test
    @DisplayName("a killed process loses at most what it had not flushed")
    void aKilledProcessLosesWhatItHadNotFlushed() throws IOException {
        start(Duration.ofMillis(20));
        jvm.kill();
        awaitEnd();
        assertThat(last("counted")).isEqualTo(-1);
        assertThat(stored()).isGreaterThanOrEqualTo(last("flushed")).isPositive();
    }
}
