package dev.holdfast.rig;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The results that a copy of {@code .ci/weekly} reports for a fake Maven. */
final class WeeklyJobsTest {

    private static final String TOTALS = "echo '[INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1'";

    @TempDir
    Path root;

    @BeforeEach
    void copyScript() throws IOException {
        Files.copy(
                Path.of("../../.ci/weekly"),
                Files.createDirectory(root.resolve(".ci")).resolve("weekly"));
    }

    @Test
    void goesOnAfterAFailureAndKeepsEachLog() throws Exception {
        fake("mvn", "echo \"$*\"; case $* in *-Ptopologies*) exit 1 ;; *surefire*) " + TOTALS + " ;; esac");
        assertThat(table(1, "topologies", "jedis", "-o").lines())
                .satisfiesExactly(
                        row -> assertThat(row).matches("topologies +FAILED .*"),
                        row -> assertThat(row).matches("jedis +passed .* 4 tests, 0 failed, 1 skipped"));
        assertThat(root.resolve("target/weekly/topologies.log")).content(UTF_8).contains("-o verify -Ptopologies");
        assertThat(root.resolve("target/weekly/jedis.log"))
                .content(UTF_8)
                .containsSubsequence("install -DskipTests", "surefire:test");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "No tests to run.                                 | 3 | not run",
                "Tests run: 2, Failures: 0, Errors: 0, Skipped: 2 | 3 | not run",
                "Tests run: 2, Failures: 0, Errors: 1, Skipped: 0 | 1 | FAILED",
                "Tests run: 2, Failures: 0, Errors: 0, Skipped: 1 | 0 | passed"
            })
    void aSuccessfulBuildPassesOnlyIfItsTestsDid(String totals, int exitCode, String result) throws Exception {
        fake("mvn", "echo '[INFO] " + totals + "'");
        assertThat(table(exitCode, "topologies")).contains(result);
    }

    @Test
    void aJobWithoutItsServerIsNotRun() throws Exception {
        fake("mvn", TOTALS);
        fake("docker", "false");
        fake("redis-server", "echo 'Redis server v=8.6.2 sha=0'");
        assertThat(table(3, "containers", "full-server").lines()).hasSize(2).allMatch(row -> row.contains("not run"));

        fake("redis-server", "echo 'Redis server v=8.8.0 sha=0'");
        assertThat(table(0, "containers", "full-server", "-Dholdfast.images=/a/redis,/b/valkey")
                        .lines())
                .hasSize(2)
                .allMatch(row -> row.contains("passed"));
    }

    private void fake(String name, String script) throws IOException {
        Path program = Files.writeString(root.resolve(name), "#!/bin/sh\n" + script + "\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    private String table(int exitCode, String... arguments) throws Exception {
        ProcessBuilder weekly =
                new ProcessBuilder("bash", root.resolve(".ci/weekly").toString());
        weekly.command().addAll(List.of(arguments));
        weekly.environment().put("PATH", root + File.pathSeparator + System.getenv("PATH"));
        weekly.environment().remove("REDIS_8_8");
        Process process = weekly.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output.replaceFirst("(?s).*weekly: results[^\n]*\n", "");
    }
}
