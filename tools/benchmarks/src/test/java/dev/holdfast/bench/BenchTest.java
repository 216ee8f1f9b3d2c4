package dev.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.LocalRedis;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BenchTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... args) {
        return Bench.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(args);
    }

    @Test
    void aRunWritesItsReport(@TempDir Path directory) throws Exception {
        Path report = directory.resolve("performance.md");
        int code;
        try (LocalRedis server = LocalRedis.start()) {
            server.command("ACL", "SETUSER", "bench", "on", ">a@secret", "~*", "&*", "+@all");
            String redis = "--redis=bench:a@secret@" + server.host() + ":" + server.port();
            code = run(
                    "--quick",
                    "--rounds=1",
                    "--millis=50",
                    "--delay=0,1",
                    "--only=semaphore",
                    "--out=" + report,
                    redis);
        }
        assertThat(code).as(out.toString() + err).isZero();
        assertThat(out.toString()).contains("Holdfast / Redisson, ops/s");
        assertThat(Files.readString(report))
                .contains("| [Semaphore with 4 permits, 16 threads](performance-details.md#semaphore) | ")
                .contains("## The same with 1 ms added to each round trip")
                .contains("Redis 7", "Redisson 4.", "Spring Integration 7.")
                .contains("`./demo bench --quick --rounds=1")
                .doesNotContain("secret");
        assertThat(Files.readString(directory.resolve("performance-details.md")))
                .contains("### semaphore+1 ms")
                .contains("`./demo bench --only semaphore --delay 1`")
                .contains("| Redisson |")
                .contains("](performance/semaphore.svg)");
        assertThat(Files.readString(directory.resolve("performance/semaphore.svg")))
                .startsWith("<svg")
                .contains("Holdfast");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis://127.0.0.1:1",
                "127.0.0.1:1",
                "rediss://:a^secret@127.0.0.1:1",
                "redis://:a/secret@127.0.0.1:1",
                "127.0.0.1:1,127.0.0.1:2"
            })
    void aServerThatCannotBeUsedIsRefused(String uri) {
        assertThat(run("--quick", "--only=semaphore", "--redis=" + uri)).isEqualTo(2);
        assertThat(err.toString()).startsWith("bench: ").hasLineCount(1).doesNotContain("secret");
    }

    @Test
    void sentinelsAreAskedForTheServer() {
        assertThat(run("--quick", "--only=metrics-1", "--redis=redis-sentinel://127.0.0.1:1/0#main"))
                .isEqualTo(2);
        assertThat(err.toString()).containsIgnoringCase("connect");
    }

    @Test
    void badOptionsAreRefused() {
        assertThat(run("--only=nothing-like-it")).isEqualTo(2);
        assertThat(err.toString()).contains("no work is named nothing-like-it").contains("uncontended-16");
        assertThat(run("--quick", "--delay=-1")).isEqualTo(2);
        assertThat(run("--quick", "--rounds=0")).isEqualTo(2);
        assertThat(run("--quick", "--millis=1")).isEqualTo(2);
    }

    @Test
    void worksHaveNamesOfTheirOwn() {
        assertThat(run("--list")).isZero();
        assertThat(out.toString().lines()).hasSizeGreaterThan(30).doesNotHaveDuplicates();
    }
}
