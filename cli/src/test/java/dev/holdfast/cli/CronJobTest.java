package dev.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.holdfast.redis.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the container of the manual's Kubernetes CronJob, with a report that fails a number of times. */
@Tag("long")
class CronJobTest {

    @TempDir
    Path directory;

    private static String field(String name) throws IOException {
        Matcher field = Pattern.compile("(?m)^ +" + name + ": (.*)$")
                .matcher(Files.readString(Path.of("../docs/features/scheduled-jobs.md")));
        assertThat(field.find()).as(name).isTrue();
        return field.group(1);
    }

    private int pod(RedisServer redis, String lock, int failures) throws IOException {
        Path report =
                Files.writeString(directory.resolve("report.sh"), "echo >> runs; test $(wc -l < runs) -gt " + failures);
        List<String> line = new ArrayList<>();
        for (String part : List.of("command", "args"))
            for (String word : new Gson().fromJson(field(part), String[].class))
                line.add(word.replace("/opt/report.sh", "sh " + report)
                        .replace("sleep ", "true ")
                        .replace("nightly-report", lock));
        try (Invocation pod =
                Invocation.start(redis, directory, line.subList(1, line.size()).toArray(String[]::new))) {
            return pod.exitCode();
        }
    }

    private int runs() throws IOException {
        return Files.readAllLines(directory.resolve("runs")).size();
    }

    @Test
    void aJobSucceedsOnlyIfSomeClusterHasWrittenTheReport() throws IOException {
        assertThat(field("- action")).isEqualTo("FailJob");
        try (RedisServer redis = RedisServer.start()) {
            assertThat(pod(redis, "monday", 1)).isZero();
            assertThat(pod(redis, "monday", 0))
                    .as("a cluster that starts later")
                    .isZero();
            assertThat(runs()).isEqualTo(2);
            assertThat(Long.parseLong(redis.command("TTL", "holdfast:{monday}:lock")))
                    .as("seconds for which a late cluster still skips the report")
                    .isGreaterThan(1800);

            assertThat(pod(redis, "tuesday", 100)).as("fails the Job").isEqualTo(1);
            assertThat(runs()).isEqualTo(5);

            redis.kill();
            assertThat(field("onExitCodes"))
                    .isEqualTo("{operator: NotIn, values: [" + pod(redis, "wednesday", 0) + "]}");
            redis.restart();
            assertThat(pod(redis, "wednesday", 0)).isZero();
            assertThat(runs()).isEqualTo(6);
        }
    }

    @Test
    void allClustersUseTheSameTimeZone() throws IOException {
        assertThat(field("timeZone")).startsWith("Etc/UTC");
    }

    @Test
    void theImageRunsUnderRunAsNonRoot() throws IOException {
        assertThat(Files.readString(Path.of("Dockerfile"))).containsPattern("(?m)^USER [1-9]\\d*(:\\d+)?$");
    }
}
