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
final class LeaderElectionExampleTest {

    @Test
    void oneLeadsAfterTheOther() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (LocalRedis redis = LocalRedis.start()) {
            LeaderElectionExample.run(redis.uri(), new PrintStream(out, true, StandardCharsets.UTF_8));
        }
        String[] lines = out.toString(StandardCharsets.UTF_8).split("\\R");
        assertThat(lines).hasSize(3);
        assertThat(epoch("bert", lines[1])).isGreaterThan(epoch("anna", lines[0]));
        assertThat(lines[2]).isEqualTo("anna leads: false, bert leads: true");
    }

    private static long epoch(String who, String line) {
        assertThat(line).startsWith(who + " leads in epoch ");
        return Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
    }
}
