package dev.holdfast.redis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.lock.BackendUnavailableException;
import dev.holdfast.lock.internal.Futures;
import dev.holdfast.redis.testing.ClientLibrary;
import dev.holdfast.redis.testing.RedisServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The server's password changes under a running client, whose connection is then closed. */
@Timeout(120)
@Tag("long")
class ChangedPasswordTest {

    private static final Script ECHO = Script.of("echo", "return {'ok', ARGV[1]}");
    private static final Duration LONG = Duration.ofSeconds(40);

    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            logged.add(new SimpleFormatter().formatMessage(line));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @ParameterizedTest
    @EnumSource
    void callsAndOneLogLineNameTheRejectedPassword(ClientLibrary library) {
        Logger log = Logger.getLogger("dev.holdfast.redis");
        log.addHandler(handler);
        try (RedisServer server = RedisServer.start()) {
            server.command("ACL", "SETUSER", "clerk", "on", ">canary", "~*", "&*", "+@all");
            try (RedisTransport transport = library.connect(server.uri("clerk", "canary"))) {
                ScriptRunner runner = new ScriptRunner(transport);
                server.command("ACL", "SETUSER", "clerk", "resetpass", ">other");
                server.command("CLIENT", "KILL", "USER", "clerk");

                Awaitility.await()
                        .atMost(LONG)
                        .untilAsserted(() -> assertThat(outcome(runner))
                                .isInstanceOfSatisfying(BackendUnavailableException.class, failure -> {
                                    assertThat(failure)
                                            .hasMessageContaining("WRONGPASS")
                                            .hasMessageNotContaining("canary");
                                    assertThat(failure.isTransient()).isFalse();
                                }));

                server.command("ACL", "SETUSER", "clerk", ">canary");
                Awaitility.await().atMost(LONG).until(() -> outcome(runner).equals(List.of("ok")));
                Awaitility.await()
                        .atMost(LONG)
                        .untilAsserted(() -> assertThat(logged)
                                .filteredOn(line -> line.contains("WRONGPASS"))
                                .hasSize(1));
            }
        } finally {
            log.removeHandler(handler);
        }
    }

    private static Object outcome(ScriptRunner runner) {
        return runner.run(ECHO, List.of(), List.of())
                .<Object>handle((reply, failure) -> failure == null ? reply : Futures.cause(failure))
                .toCompletableFuture()
                .join();
    }
}
