package dev.holdfast.bench.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.holdfast.Holdfast;
import dev.holdfast.lock.Lease;
import dev.holdfast.lock.PlainLock;
import dev.holdfast.rig.LocalRedis;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * redis-py and node-redlock contend with the plain lock, each from a process of its own. {@code src/test/peers/install} gets
 * them. Without them the tests are skipped, or fail if {@code -Dholdfast.peers.required=true}.
 *
 * <p>The peer tries the lock while this JVM holds it and prints {@code refused}; waits for it and prints {@code holding};
 * releases it after a line of input; adds to {@code KEY:sum} under the lock as {@link Contenders} do, and increments {@code
 * KEY:count}, for some rounds; and prints {@code done}.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class OtherLanguagesTest {

    private static final Path PROGRAMS = Path.of("src/test/peers");
    private static final Path INSTALLED = Path.of("target/peers").toAbsolutePath();
    private static final String KEY = "lock:order:42";
    private static final int ROUNDS = 5;

    @AutoClose
    private final LocalRedis server = LocalRedis.start();

    @Test
    void redisPySharesTheLockAndTheCounter() throws Exception {
        List<String> pythons =
                List.of(INSTALLED.resolve("python/bin/python3").toString(), "python3", "/usr/bin/python3");
        contendWith(program("redis-py", pythons, "-c", "import redis"), "contend.py");
    }

    @Test
    void nodeRedlockSharesTheLockAndTheCounter() throws Exception {
        contendWith(
                program("node-redlock", List.of("node"), "-e", "require('ioredis'); require('redlock')"), "contend.js");
    }

    private void contendWith(String program, String script) throws Exception {
        try (Holdfast holdfast = Holdfast.connect(server.uri())) {
            PlainLock lock = holdfast.plainLock(KEY);
            Lease first = lock.acquire();
            Process peer = command(program, PROGRAMS.resolve(script).toString(), "" + server.port(), KEY, "" + ROUNDS)
                    .start();
            try (BufferedReader output = peer.inputReader(StandardCharsets.UTF_8);
                    Writer input = peer.outputWriter(StandardCharsets.UTF_8)) {
                assertThat(output.readLine()).isEqualTo("refused");
                first.close();
                assertThat(output.readLine()).isEqualTo("holding");
                assertThat(lock.tryAcquire(Duration.ofMillis(20))).isEmpty();
                Contenders ours = new Contenders(server, lock);
                try (ours) {
                    input.write("go\n");
                    input.flush();
                    assertThat(output.readLine()).isEqualTo("done");
                    await().atMost(Duration.ofMinutes(1)).until(() -> ours.holds() >= ROUNDS);
                }
                assertThat(holdfast.plainCounter(KEY + ":sum").get()).isEqualTo(ours.holds() + ROUNDS);
                assertThat(holdfast.plainCounter(KEY + ":count").increment()).isEqualTo(ROUNDS + 1);
            } finally {
                peer.destroyForcibly();
            }
        }
    }

    /** The first of the candidates that can load the client. */
    private static String program(String client, List<String> candidates, String option, String code)
            throws InterruptedException {
        String reason = "";
        for (String candidate : candidates) {
            try {
                Process probe = command(candidate, option, code).start();
                reason = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                if (probe.waitFor() == 0) return candidate;
            } catch (IOException missing) {
                reason = missing.toString();
            }
        }
        String message = client + " is not installed; run tools/benchmarks/src/test/peers/install. " + reason;
        assumeTrue(Boolean.getBoolean("holdfast.peers.required"), message);
        throw new AssertionError(message);
    }

    private static ProcessBuilder command(String... words) {
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("NODE_PATH", INSTALLED.resolve("node_modules").toString());
        builder.environment().put("NODE_NO_WARNINGS", "1");
        return builder;
    }
}
