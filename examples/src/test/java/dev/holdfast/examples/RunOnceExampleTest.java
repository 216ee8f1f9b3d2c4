package dev.holdfast.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.holdfast.rig.LocalRedis;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("long")
final class RunOnceExampleTest {

    @Test
    void oneNodeRunsAndTheOthersSkip() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (LocalRedis redis = LocalRedis.start()) {
            RunOnceExample.run(redis.uri(), new PrintStream(out, true, StandardCharsets.UTF_8));
        }
        String[] lines = out.toString(StandardCharsets.UTF_8).split("\\R");
        assertThat(lines).hasSize(3);
        assertThat(lines[0]).startsWith("node 1: RunOutcome[RAN, report written under token ");
        assertThat(lines[1]).isEqualTo("node 2: RunOutcome[SKIPPED]");
        assertThat(lines[2]).isEqualTo("node 3: RunOutcome[SKIPPED]");
    }
}
