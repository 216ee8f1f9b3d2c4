package dev.holdfast.counter.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import dev.holdfast.rig.ChildJvm;
import dev.holdfast.rig.LocalRedis;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A process exits without closing its buffered counter. */
@Tag("slow")
@Tag("long")
class RedisExitFlushTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static ChildJvm counting(String... arguments) throws IOException {
        ChildJvm jvm = ChildJvm.start(null, ClientLibrary.options(), ExitingProgram.class, arguments);
        jvm.await("counted", MINUTE);
        return jvm;
    }

    @Test
    void theExitFlushesTheBuffer() throws Exception {
        RedisServer server = RedisServer.shared();
        try (ChildJvm jvm = counting(server.uri())) {
            jvm.send("exit");
            assertThat(jvm.waitFor(MINUTE.toMillis())).isTrue();
        }
        assertThat(server.command("GET", "holdfast:{c}:count")).isEqualTo("1000");
    }

    @Test
    void whatAnotherHookCountsIsFlushedTooAlsoInNewBuffers() throws Exception {
        RedisServer server = RedisServer.shared();
        try (ChildJvm jvm = counting(server.uri(), "drain")) {
            jvm.send("exit");
            assertThat(jvm.waitFor(MINUTE.toMillis())).isTrue();
        }
        assertThat(server.command("GET", "holdfast:{c}:count")).isEqualTo("1030");
    }

    @Test
    void aHungServerDoesNotPreventTheExit() throws Exception {
        try (LocalRedis server = LocalRedis.startProcess();
                ChildJvm jvm = counting(server.uri())) {
            server.command("CLIENT", "PAUSE", "600000", "WRITE");
            jvm.send("exit");
            assertThat(jvm.waitFor(MINUTE.toMillis())).isTrue();
            assertThat(jvm.exitCode()).isZero();
            server.command("CLIENT", "UNPAUSE");
        }
    }
}
