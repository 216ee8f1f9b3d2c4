package dev.holdfast.examples.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.examples.check.judge.Check;
import dev.holdfast.rig.LocalRedis;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("long")
final class CheckCommandTest {

    @TempDir
    Path folder;

    private final StringWriter said = new StringWriter();

    private int run(String... arguments) {
        CommandLine command = new CommandLine(new CheckCommand());
        command.setOut(new PrintWriter(said));
        command.setErr(new PrintWriter(said));
        command.setExecutionExceptionHandler((failure, failed, parsed) -> {
            said.append(failure.getMessage());
            return 2;
        });
        return command.execute(arguments);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--workers=1",
                "--threads=17",
                "--seconds=2",
                "--mild-seconds=-1",
                "--seed=x",
                "--faults=rain",
                "--broken=rain",
                "--sentinel --cluster",
                "--quorum --redis=redis://127.0.0.1",
                "--redis=redis://127.0.0.1 --faults=crash",
                "--out=pom.xml",
                "--out=src",
                "--judge=src",
                "--judge=nowhere"
            })
    void badOptionIsRefused(String options) {
        assertThat(run(options.split(" "))).isEqualTo(2);
        assertThat(said.toString()).isNotBlank();
    }

    @Test
    void helpNamesAllThatCanBeBroken() {
        assertThat(run("--help")).isZero();
        assertThat(said.toString()).contains("Exit codes:", "inconclusive");
        for (Check check : Check.values()) {
            assertThat(said.toString()).contains(check.twin());
        }
    }

    /** One fault, and one lock that is broken on purpose. */
    @Test
    void aRunFindsWhatIsBrokenAndNothingElse() throws IOException {
        Path out = folder.resolve("run");
        int code = run(
                "--seconds=3",
                "--mild-seconds=4",
                "--workers=2",
                "--faults=pause",
                "--broken=own-numbers",
                "--out=" + out);
        assertThat(said.toString())
                .contains(
                        "ms while it held locks, and then wrote",
                        "Holdfast survived what a plain lock survives.",
                        "All checks passed")
                .containsPattern("[1-9][0-9]* stale writes? rejected")
                .doesNotContain("not detected");
        assertThat(code).isZero();
        String page = Files.readString(out.resolve("report.html"));
        assertThat(page)
                .contains("All checks passed", "SET NX PX</th>")
                .doesNotContain("{{", "http:", "https:", "<script");
        assertThat(run("--judge=" + out)).as("judged again").isZero();
    }

    /** With this seed, the second pause lasts until the time that has to be quiet. */
    @Test
    @Tag("demo")
    void aPlannedFaultThatNoLongerFitsIsNamed() throws IOException {
        Path out = folder.resolve("run");
        run("--seed=8", "--seconds=20", "--mild-seconds=0", "--faults=pause", "--broken=none", "--out=" + out);
        String skipped = "skipped: pause, because it was planned for 10.5 s";
        assertThat(said.toString()).contains(skipped);
        assertThat(Files.readString(out.resolve("report.html"))).contains(skipped);
    }

    /** With everything that can be broken there. */
    @ParameterizedTest
    @ValueSource(strings = {"--seed=1", "--sentinel", "--cluster", "--quorum"})
    @Tag("demo")
    void noKindOfServersBreaksAPromise(String servers) {
        int code = run(servers, "--seconds=60", "--out=" + folder.resolve("run"));
        assertThat(said.toString()).contains("(no-expiry)").doesNotContain("FAIL", "not detected");
        assertThat(code).isZero();
    }

    @Test
    @Tag("demo")
    void nothingStaysOnAServerOfSomebodyElse() {
        try (LocalRedis server = LocalRedis.start()) {
            server.command("SET", "theirs", "1");
            run("--redis=" + server.uri(), "--seconds=3", "--faults=pause", "--out=" + folder.resolve("run"));
            assertThat(said.toString())
                    .contains("deletes them afterwards", "ms while it held locks, and then wrote")
                    .doesNotContain("FAIL", server.uri());
            assertThat(server.command("KEYS", "*")).isEqualTo("theirs");
        }
    }
}
